@import io.spillway.admin.RecoveryReportAnswer
@param RecoveryReportAnswer report
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Recovery report of ${report.made().toString()}</title>
<style>
body { font: 14px/1.45 system-ui, sans-serif; color: #1b1f24; max-width: 64rem; margin: 2rem auto; padding: 0 1rem; }
h2 { margin-top: 2rem; break-after: avoid; }
table { width: 100%; border-collapse: collapse; }
th, td { padding: .35rem .6rem .35rem 0; border-bottom: 1px solid #c9ced6; text-align: left; vertical-align: top; }
tr { break-inside: avoid; }
.key { overflow-wrap: anywhere; }
td.key { min-width: 5rem; }
time { white-space: nowrap; }
.badge { font-weight: 600; }
.good { color: #17663a; }
.warn { color: #a3231b; }
@raw@media print { body { font-size: 9pt; margin: 0; max-width: none; } }@endraw
</style>
<main>
<h1>Recovery report</h1>
@template.protect.recoveryTables(report = report)
</main>
</html>
