@import io.spillway.dashboard.Assets
@import io.spillway.dashboard.TimeChart
@param TimeChart chart
<section class="chart" data-library="${Assets.path("uplot.js")}" data-unit="${chart.unit()}" data-step="${chart.history().stepSeconds()}" data-times="${chart.times()}">
<div class="title"><h2>${chart.title()}</h2><p></p></div>
<div class="canvas">No samples yet</div>
<ul class="legend">
@for(var line : chart.lines())
<li data-label="${line.label()}" data-colour="${line.colour()}" data-values="${chart.valuesAsJson(line)}"><i></i> ${line.label()} <b></b></li>
@endfor
</ul>
</section>
