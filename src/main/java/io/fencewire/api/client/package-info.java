/** What the parts of the API share: envelopes, tracing, rights, undeploy hooks, and the ways into the API's package. */
@NullMarked
package io.fencewire.api.client;

import org.jspecify.annotations.NullMarked;
