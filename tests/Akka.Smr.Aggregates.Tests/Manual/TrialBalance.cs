using Akka.Smr.Aggregates.Tests.Manual.Banking;

namespace Akka.Smr.Aggregates.Tests.Manual;

/// <summary>The code of the guide to reads at a stamp.</summary>
internal static class TrialBalance
{
    public static async Task<long> Sum(Smr smr)
    {
        for (var attempt = 1; ; attempt++)
        {
            var stamp = await smr.CurrentStamp("accounts");
            if (!stamp.IsDone)
                throw new InvalidOperationException(stamp.Detail);
            try
            {
                var total = 0L;
                await foreach (var account in smr.ReadAllAt<int>(stamp.Value, "accounts", new GetBalance()))
                    total += account.Value;
                return total;
            }
            catch (SmrRejectedException gone) when (gone.Reason == SmrRejection.StateGone && attempt < 10)
            {
                // A split or a restart has interrupted the read. Begin again at a new stamp.
                await Task.Delay(TimeSpan.FromSeconds(attempt));
            }
        }
    }

    public static async Task<int> AfterTransfer(Smr smr)
    {
        var transfer = await smr.Transaction()
            .Execute("accounts", "ann", new Withdraw(10))
            .Execute("accounts", "bob", new Deposit(10))
            .Commit();
        var after = await smr.ReadTogetherAt(transfer.Stamp, ("accounts", "ann", new GetBalance()), ("accounts", "bob", new GetBalance()));
        return after.Reply<int>(0) + after.Reply<int>(1);
    }
}
