@import io.spillway.dashboard.SitePages.Promotion
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Promotion promotion
<form hx-post="/sites/promote" hx-target="next .answer" hx-disabled-elt="find button">
<input type="hidden" name="lost" value="${promotion.isLost() ? "yes" : "no"}">
@for(String warning : promotion.site().promotionWarnings())
<p class="notice bad">${warning}</p>
@endfor
@if(promotion.isLost())
<p><strong>Site ${promotion.site().name()} does not answer.</strong> Last contact: ${Words.formatTimeWithSeconds(promotion.site().heard())}. If it is lost, you can force a failover to this site:</p>
<ul>
<li>${promotion.missing()}</li>
@for(String newer : promotion.site().describeNewerBackups())
<li>${newer}</li>
@endfor
<li>When site ${promotion.site().name()} is back, it becomes the secondary and keeps its divergent writes for you to resolve.</li>
<li><strong>Clients must no longer reach it.</strong> If it is only cut off from here, it keeps accepting writes (split brain).</li>
</ul>
@template.part.deed(visit = visit, needs = "operator", label = "Site " + promotion.site().name() + " is lost: force failover", look = "main danger")
@else
<ul>
<li>Site ${promotion.site().name()} stops accepting writes, sends its remaining changes, and becomes the secondary.@if(promotion.site().problem() == null && promotion.site().promotionWarnings().isEmpty()) No data is lost.@endif</li>
<li>Clients get 503 for a moment, and their libraries try again.</li>
<li>Then send the clients here. Load balancers that ask for <code>/health/primary</code> switch automatically.</li>
</ul>
    <p><label><input type="checkbox" name="accept-lost-objects"> Go ahead even if this site has lost the data of some objects</label></p>
    @if(promotion.hasLosses())
      <p><label><input type="checkbox" name="accept-unreplicated-buckets"> Accept that unreplicated buckets stay behind</label></p>
      <p><label><input type="checkbox" name="accept-late-objects"> Accept that late objects stay behind</label></p>
      <p><label><input type="checkbox" name="accept-settings"> Accept that settings differ</label></p>
    @endif
@template.part.deed(visit = visit, needs = "operator", label = "Fail over from site " + promotion.site().name(), look = "main")
@endif
</form>
<div class="answer" aria-live="polite"></div>
