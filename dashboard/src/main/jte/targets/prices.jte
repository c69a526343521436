@import io.spillway.admin.PriceAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param PriceAnswer[] prices
<div class="title"><h2>Prices of targets</h2><button class="quiet" data-close>Close</button></div>
<p class="muted">An empty field keeps the list price, and is free if there is none. Use one currency for all targets.</p>
@for(var price : prices)
  !{var entered = price.entered();}
  <details open="${price.source() == null || prices.length == 1}"><summary>${price.target()} <small>${price.source() == null ? "no prices" : price.source()}</small></summary>
    <form class="fields" hx-post="/prices/${price.target()}" hx-target="next .answer">
      <label>Storage per GB-month <input name="storage" inputmode="decimal" required value="${entered.get("storage")}"></label>
      <label>Currency <input name="currency" required value="${entered.getOrDefault("currency", "USD")}"></label>
      <label>1,000 PUT requests <input name="put" inputmode="decimal" value="${entered.get("put")}"></label>
      <label>1,000 GET requests <input name="get" inputmode="decimal" value="${entered.get("get")}"></label>
      <label>Download per GB <input name="download" inputmode="decimal" value="${entered.get("download")}"></label>
      <div class="deeds">
        @template.part.deed(visit = visit, needs = "operator", label = "Save prices", look = "main")
        @if(!entered.isEmpty() && visit.hasRole("operator"))<button type="button" class="danger" hx-post="/prices/${price.target()}/delete">Delete prices</button>@endif
      </div>
    </form>
    <div class="answer" aria-live="polite"></div>
  </details>
@endfor
