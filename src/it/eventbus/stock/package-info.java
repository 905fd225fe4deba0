/** A generated service proxy that calls a verticle behind NAT. */
@ModuleGen(name = "stock", groupPackage = "stock")
package stock;

import io.vertx.codegen.annotations.ModuleGen;
