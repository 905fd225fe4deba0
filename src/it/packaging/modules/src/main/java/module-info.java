/** It asks for the one module whose classes it uses. */
module example {
  requires io.fencewire;
}
