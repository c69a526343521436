@import io.spillway.dashboard.policy.BillPage
@param BillPage page
!{var bill = page.bill();}
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>What this policy costs</title>
<style>
body { font: 15px/1.5 system-ui, sans-serif; color: #1b1f24; max-width: 960px; margin: 40px auto; padding: 0 16px }
h1 { font-size: 24px } h2 { font-size: 18px; margin-top: 40px }
table { border-collapse: collapse; width: 100% }
td, th { text-align: left; padding: 4px 16px 4px 0; border-bottom: 1px solid #d8dce1; font-weight: 400 }
th { color: #59636e } .n { text-align: right; font-variant-numeric: tabular-nums }
i { display: block; height: 12px; background: #296fc6 }
</style>
<h1>What this policy costs</h1>
@for(var figure : page.figures())
<p>${figure.sentence()}</p><ul>@for(var caveat : figure.caveats())<li>${caveat}</li>@endfor</ul>
@endfor
<h2>By rule</h2>
<table>
<tr><th>Rule</th><th class="n">Objects</th><th class="n">Bytes</th><th class="n">Once</th><th class="n">First year</th>
<th class="n">Staying</th><th class="n">Pays</th><th>Action</th></tr>
@template.policy.billRows(rows = page.rules())
</table>
@if(!page.offers().isEmpty())
<h2>By provider</h2>
<p>${page.comparisonCaption()}</p>
<table>
<tr><th>Target</th><th class="n">Place</th><th class="n">Once</th><th class="n">First year</th><th>Reads</th></tr>
@template.policy.billRows(rows = page.offers())
</table>
@endif
<h2>By month, in ${bill.currency()}</h2>
<table>
@for(int month = 0; month < page.months().size(); month++)
!{double amount = bill.total().months().get(month);}
<tr><th>${page.months().get(month)}</th><td class="n">${"%,.2f".formatted(amount)}</td>
<td><i style="width:${page.barWidth(amount)}"></i></td></tr>
@endfor
</table>
@if(!bill.warnings().isEmpty())
<h2>Warnings</h2>
<ul>
@for(var warning : bill.warnings())
<li>${warning}</li>
@endfor
</ul>
@endif
<p>${page.priceSources()}</p>
</html>
