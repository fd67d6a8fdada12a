using Akka.Smr.Ledger;

namespace AuditedBank;

internal sealed record Deposit(string Account, int Amount);

internal sealed record Transfer(string From, string To, int Amount);

/// <summary>The contract that each endorser runs on its own replica.</summary>
internal sealed class Bank : LedgerContract
{
    public Bank()
    {
        Transaction<Deposit>((world, t) => world.Put(t.Account, checked(world.Get<int>(t.Account) + t.Amount)));
        Transaction<Transfer>((world, t) =>
        {
            var balance = world.Get<int>(t.From);
            if (t.Amount <= 0 || t.Amount > balance)
                throw new InvalidOperationException($"{t.From} can transfer 1 to {balance}, but not {t.Amount}.");
            world.Put(t.From, balance - t.Amount);
            world.Put(t.To, checked(world.Get<int>(t.To) + t.Amount));
        });
    }
}
