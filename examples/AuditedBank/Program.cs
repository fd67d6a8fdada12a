using System.Globalization;
using Akka.Smr.Ledger.Verification;
using AuditedBank;

var ports = (Environment.GetEnvironmentVariable("PORTS") ?? "4110 4111 4112 4113 4114 4115").Split(' ');
await using var members = new Consortium([.. ports.Select(port => int.Parse(port, CultureInfo.InvariantCulture))]);
await Task.WhenAll(Consortium.Names.Select(members.Start));

var ledger = members.Ledger("n1");
await ledger.Submit(new Deposit("ann", 100));
var transfer = await ledger.Submit(new Transfer("ann", "bob", 70));
Console.WriteLine($"Ann pays Bob 70, and gives him this proof:\n\n{transfer.Proof}");

// The auditor has only the public keys and the proof, and trusts no member.
var auditor = new LedgerVerifier(members.Policy, transfer.Proof.Checkpoint);
auditor.Verify(transfer.Entry.Span, transfer.Proof);
Console.WriteLine($"Verified offline: {TransactionEntry.Parse(transfer.Entry.Span)}");

Console.WriteLine("\nAn insider changes 70 to 10 in the file of n3. The auditor reads each member's copy:\n");
await members.WhileStopped("n3", folder => Insider.Replace(folder, [.. "\"Amount\":70"u8], [.. "\"Amount\":10"u8]));

using var http = new HttpClient();
List<string> altered = [];
foreach (var name in Consortium.Names)
{
    await members.WaitUntilServes(name, auditor.Checkpoint!);
    try
    {
        var report = await auditor.Audit(new HttpLedgerSource(http, members.UrlOf(name)));
        Console.WriteLine($"{name}: {report.Checkpoint.Size} entries and {report.AppliedTransactions} transactions are intact.");
    }
    catch (LedgerVerificationException failure)
    {
        Console.WriteLine($"{name}: {failure.Message}");
        altered.Add(name);
    }
}

return altered is ["n3"] ? 0 : 1;
