using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Manual.Banking;

namespace Akka.Smr.Aggregates.Tests.Manual;

public static class Transfers
{
    public static async Task<int> Run(ActorSystem system)
    {
        var smr = Smr.Get(system);
        await smr.Transaction().Execute("accounts", "ann", new Deposit(100)).Commit();

        var result = await smr.Transaction().WithIdempotencyKey("accounts", owner: "ann", key: "transfer-17")
            .Execute("accounts", "ann", new Withdraw(10))
            .Execute("accounts", "bob", new Deposit(10))
            .Commit();
        Console.WriteLine(result.IsDone ? $"Ann has {result.Reply<int>(0)}." : $"{result.Outcome}: {result.Detail}");

        var both = await smr.ReadTogether(("accounts", "ann", new GetBalance()), ("accounts", "bob", new GetBalance()));
        return both.Reply<int>(0) + both.Reply<int>(1); // always 100
    }

    public static async Task<TransactionResult> PayInterest(Smr smr)
    {
        while (true)
        {
            var read = await smr.ReadTogether(("accounts", "ann", new GetBalance()));
            if (!read.IsDone)
                return read;
            var result = await smr.Transaction()
                .Expect("accounts", "ann", read.Versions[0])
                .Execute("accounts", "bob", new Deposit(read.Reply<int>(0) / 10))
                .Commit();
            if (!result.IsConflict)
                return result;
        }
    }
}
