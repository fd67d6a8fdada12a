using Akka.Smr.Ledger;

namespace Consortium;

internal sealed record Report(string Validator, string Evidence);

/// <summary>The ledger's contract. It keeps the first report against each validator.</summary>
internal sealed class Register : LedgerContract
{
    public Register() => Transaction<Report>((world, report) =>
    {
        if (world.Contains(report.Validator))
            throw new InvalidOperationException($"{report.Validator} has already been reported.");
        world.Put(report.Validator, report.Evidence);
    });
}
