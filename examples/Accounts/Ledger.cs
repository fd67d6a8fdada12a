using System.Collections.Immutable;
using Akka.Smr.StateMachines;

namespace Accounts;

/// <summary>
/// All accounts of the bank, replicated on each node. A handler returns the next state and the reply, or refuses the command and leaves the
/// state unchanged.
/// </summary>
public sealed class Ledger : StateMachineActor<ImmutableSortedDictionary<string, decimal>>
{
    private static readonly ImmutableSortedDictionary<string, decimal> NoAccounts =
        ImmutableSortedDictionary.Create<string, decimal>(StringComparer.Ordinal);

    private readonly Terms _terms;

    /// <summary>
    /// The terms are injected by the service provider. They must be the same on every node, because each replica uses its own copy.
    /// </summary>
    public Ledger(Terms terms)
        : base(NoAccounts)
    {
        _terms = terms;
        Command<Open>((accounts, open) => accounts.ContainsKey(open.Account)
            ? (accounts, Fail($"Account {open.Account} already exists."))
            : (accounts.Add(open.Account, 0), new Balance(open.Account, 0)));
        Command<Deposit>((accounts, deposit) => Move(accounts, deposit.Amount, to: deposit.Account));
        Command<Withdraw>((accounts, withdraw) => Move(accounts, withdraw.Amount, from: withdraw.Account));
        Command<Transfer>((accounts, transfer) => Move(accounts, transfer.Amount, transfer.From, transfer.To));
        Query<GetBalance>((accounts, get) => accounts.TryGetValue(get.Account, out var amount)
            ? new Balance(get.Account, amount)
            : Fail(Missing(get.Account)));
        Snapshot(accounts => accounts.Select(account => new Balance(account.Key, account.Value)), NoAccounts, (accounts, saved) =>
            accounts.Add(saved.Account, saved.Amount));
    }

    private (ImmutableSortedDictionary<string, decimal> Next, object? Reply) Move(
        ImmutableSortedDictionary<string, decimal> accounts, decimal amount, string? from = null, string? to = null)
    {
        if (amount <= 0)
            return (accounts, Fail("The amount must be positive."));
        foreach (var account in new[] { from, to })
        {
            if (account is not null && !accounts.ContainsKey(account))
                return (accounts, Fail(Missing(account)));
        }

        if (from is not null && accounts[from] - amount < -_terms.Overdraft)
            return (accounts, Fail($"{from} has {accounts[from]}, and may owe {_terms.Overdraft} at most."));
        var next = from is null ? accounts : accounts.SetItem(from, accounts[from] - amount);
        next = to is null ? next : next.SetItem(to, next[to] + amount);
        var shown = from ?? to!;
        return (next, new Balance(shown, next[shown]));
    }

    private static string Missing(string account) => $"There is no account {account}.";
}

/// <summary>The bank's account conditions.</summary>
/// <param name="Overdraft">The maximum amount by which an account may be overdrawn.</param>
public sealed record Terms(decimal Overdraft);
