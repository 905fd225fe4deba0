@echo off
rem Runs Fencewire with the bundled runtime, else with JAVA_HOME, else with the java on the PATH.
rem JAVA_OPTS holds further options of the JVM.
setlocal DisableDelayedExpansion
for %%D in ("%~dp0..") do set "FW_HOME=%%~fD"
set "FW_JAR=%FW_HOME%\lib\fencewire.jar"

set "FW_JAVA="
for %%J in (java.exe) do set "FW_JAVA=%%~$PATH:J"
if not defined JAVA_HOME goto bundled
set "FW_JAVA=%JAVA_HOME:"=%\bin\java.exe"
:bundled
if exist "%FW_HOME%\runtime\bin\java.exe" set "FW_JAVA=%FW_HOME%\runtime\bin\java.exe"
if defined FW_JAVA if exist "%FW_JAVA%" goto found
echo fencewire: there is no java.exe; install Java 25 or later, or correct JAVA_HOME 1>&2
exit /b 1

:found
rem These end before the optimising compiler would pay.
set "FW_SHORT="
for %%C in (publish request connect disconnect ban log token doctor drain network member role config keygen init status topic reader group table rule peer flight help generate-completion -h --help -V --version) do if "%~1"=="%%C" set "FW_SHORT=-XX:TieredStopAtLevel=1"

rem The heap of a node starts small, unless the user has options, which may choose a collector or a size.
set "FW_HEAP=-XX:+UseSerialGC -Xms24m"
if defined FW_SHORT set "FW_HEAP="
if defined JAVA_OPTS set "FW_HEAP="
if defined JDK_JAVA_OPTIONS set "FW_HEAP="
if defined JAVA_TOOL_OPTIONS set "FW_HEAP="
if defined _JAVA_OPTIONS set "FW_HEAP="

rem A class archive (AppCDS) shortens the start. The JVM runs what is in it, so it is in the user's profile.
set "FW_SHARE="
if not defined LOCALAPPDATA goto run
set "FW_CACHE=%LOCALAPPDATA%\fencewire-classes"
for %%F in ("%FW_JAR%") do set "FW_KEY=%%~zF-%%~tF"
for %%F in ("%FW_JAVA%") do set "FW_KEY=%FW_KEY%-%%~zF-%%~tF"
set "FW_KEY=%FW_KEY::=%"
set "FW_KEY=%FW_KEY:/=%"
set "FW_ARCHIVE=%FW_CACHE%\%FW_KEY%.jsa"
if not defined FW_SHORT goto share
if exist "%FW_ARCHIVE%.tried" goto share
rem The first short command waits for the archive: a background process would keep its pipes open.
mkdir "%FW_ARCHIVE%.tried" 2>nul
if not exist "%FW_ARCHIVE%.tried" goto share
echo fencewire: creating a class archive, so that later commands start faster 1>&2
"%FW_JAVA%" -Xshare:dump "-XX:SharedClassListFile=%FW_HOME%\lib\classes.txt" "-XX:SharedArchiveFile=%FW_ARCHIVE%" -cp "%FW_JAR%" <nul >nul 2>&1
:share
if exist "%FW_ARCHIVE%" set FW_SHARE="-XX:SharedArchiveFile=%FW_ARCHIVE%" -XX:+VerifySharedSpaces

:run
"%FW_JAVA%" -Xlog:all=off:stdout "-Xlog:all=warning,cds*=off:stderr" %FW_SHORT% %FW_HEAP% %FW_SHARE% %JAVA_OPTS% -jar "%FW_JAR%" %*
exit /b %ERRORLEVEL%
