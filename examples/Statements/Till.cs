using Akka.Smr.StateMachines;

namespace Statements;

/// <summary>Moves money from one account to another.</summary>
public sealed record Pay(string From, string To, long Cents);

/// <summary>The event that the till publishes for each payment.</summary>
public sealed record MoneyMoved(string From, string To, long Cents);

/// <summary>Queries all balances.</summary>
public sealed record GetBalances;

/// <summary>The balance of each account. Accounts start at zero and may be overdrawn.</summary>
public sealed record Balances(SortedDictionary<string, long> Cents);

/// <summary>All balances, replicated on each member. Each change and its event are committed atomically.</summary>
public sealed class Till : StateMachineActor
{
    private readonly SortedDictionary<string, long> _cents = new(StringComparer.Ordinal);

    /// <summary>Creates a till with no accounts.</summary>
    public Till()
    {
        Command<Pay>(pay =>
        {
            if (pay.Cents <= 0)
                return Fail("The amount must be positive.");
            _cents[pay.From] = _cents.GetValueOrDefault(pay.From) - pay.Cents;
            _cents[pay.To] = _cents.GetValueOrDefault(pay.To) + pay.Cents;
            Publish(new MoneyMoved(pay.From, pay.To, pay.Cents));
            return _cents[pay.From];
        });
        Query<GetBalances>(_ => new Balances(new SortedDictionary<string, long>(_cents, StringComparer.Ordinal)));
        Snapshot(() => new Balances(_cents), saved =>
        {
            _cents.Clear();
            foreach (var (account, cents) in saved.Cents)
                _cents.Add(account, cents);
        });
    }
}
