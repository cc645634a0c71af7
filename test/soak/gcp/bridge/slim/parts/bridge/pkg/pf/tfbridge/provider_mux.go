// The bridge's file of this name links the generators of all SDKs, which a plugin does not need.
package tfbridge
