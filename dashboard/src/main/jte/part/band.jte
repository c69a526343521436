@import io.spillway.dashboard.Places.Band
@import io.spillway.dashboard.Words
@param Band band
@if(!band.stripes().isEmpty())
<svg class="band" role="img" aria-label="${band.words()}">
@for(var stripe : band.stripes())
<rect x="${stripe.from()}" width="${stripe.width()}" height="100%" class="${band.places().cssClass(stripe.part().target())}" fill="${band.places().stripePatternUrl(stripe.part().target())}"><title>${stripe.part().name()}: ${Words.size(stripe.part().bytes())}</title></rect>
@endfor
</svg>
@endif
<ul class="legend">
@for(var part : band.parts())
<li>@template.part.swatch(places = band.places(), target = part.target()) ${part.name()} <b>${Words.size(part.bytes())}</b></li>
@endfor
</ul>
