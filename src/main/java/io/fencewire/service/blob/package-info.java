/**
 * The content of published files. A file's reference is an ordinary message, and its content is a
 * blob that nodes fetch from each other with requests. docs/internals/files.md describes the design.
 */
@NullMarked
package io.fencewire.service.blob;

import org.jspecify.annotations.NullMarked;
