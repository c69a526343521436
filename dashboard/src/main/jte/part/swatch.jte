@import io.spillway.dashboard.Places
@param Places places
@param String target
<svg class="swatch" width="10" height="10" aria-hidden="true" focusable="false"><rect width="10" height="10" class="${places.cssClass(target)}" fill="${places.stripePatternUrl(target)}"></rect></svg>
