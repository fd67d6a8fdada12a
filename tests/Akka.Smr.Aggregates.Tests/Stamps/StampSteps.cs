using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Transactions;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Stamps;

/// <summary>Reads the accounts of simulated regions at stamps.</summary>
internal static class StampSteps
{
    public const string Kept = "past-states = 5 m";

    public static long Stamp(this AccountRegions bank, string node = "n1")
    {
        var result = bank.Await(bank.On(node).CurrentStamp(Orders));
        Assert.True(result.IsDone, result.ToString());
        return result.Value;
    }

    public static Task<TransactionResult> StartRead(this AccountRegions bank, long stamp, string node, params string[] ids) =>
        bank.On(node).ReadTogetherAt(stamp, ids.Select(static id => (Orders, id, (object)new GetBalance())));

    public static int[] BalancesAt(this AccountRegions bank, long stamp, string node, params string[] ids)
    {
        var result = bank.Await(bank.StartRead(stamp, node, ids));
        Assert.True(result.IsDone, result.ToString());
        return [.. result.Replies.Cast<int>()];
    }

    public static Dictionary<string, int> Scan(this AccountRegions bank, long stamp, string node = "n1")
    {
        return bank.Await(Collect());

        async Task<Dictionary<string, int>> Collect()
        {
            Dictionary<string, int> found = [];
            await foreach (var account in bank.On(node).ReadAllAt<int>(stamp, Orders, new GetBalance()).ConfigureAwait(false))
                found.Add(account.Id, account.Value);
            return found;
        }
    }

    /// <summary>Asserts that both a read of an aggregate and a scan are rejected.</summary>
    public static void AssertRejected(this AccountRegions bank, long stamp, string id, SmrRejection reason, string text, string node = "n1")
    {
        var result = bank.Await(bank.StartRead(stamp, node, id));
        Assert.Equal((SmrOutcome.Rejected, reason), (result.Outcome, result.Rejection));
        Assert.Contains(text, result.Detail, StringComparison.Ordinal);
        var thrown = Assert.Throws<SmrRejectedException>(() => bank.Scan(stamp, node));
        Assert.Equal(reason, thrown.Reason);
        Assert.Contains(text, thrown.Message, StringComparison.Ordinal);
    }
}
