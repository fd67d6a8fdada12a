using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Clients;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>Tests the claim of a session's transaction at a shard that cannot store keys yet, and whose replies are late.</summary>
public sealed class HomeChannelTests
{
    [Theory]
    [InlineData(1, "in a session")]
    [InlineData(int.MaxValue, "Unavailable")]
    public void Claim_that_is_in_doubt_is_repeated_a_few_times(int lateReplies, string expected)
    {
        var (host, home) = (new MixedShard(lateReplies), new AggregateAddress("accounts", "a"));
        var request = new TransactionRequest([(home, new Step(0, StepKind.Command))]) { Session = "s", Sequence = 2 };
        var (channel, outcomes) = (new HomeChannel(host, request.WithKey(serialization: null!), home), new List<string>());

        channel.Open(() => outcomes.Add(channel.UsesKey ? "with a key" : "in a session"), result => outcomes.Add($"{result.Rejection}"));

        Assert.Equal([expected], outcomes);
    }

    private sealed class MixedShard(int lateReplies) : ITransactionHost
    {
        public Akka.Serialization.Serialization Serialization => throw new NotSupportedException();

        public TimeSpan Now => TimeSpan.Zero;

        public long LastStamp => 0;

        public AttemptId NewAttempt() => throw new NotSupportedException();

        public int ShardOf(AggregateAddress aggregate) => 0;

        public void Send(
            string region, TransactionMessage message, (string Name, long Number)? session, Action<SmrResult<object?>> onResult) =>
            onResult(lateReplies-- > 0
                ? Results.Unknown(UnknownReason.TimedOut, "") with { IsLastAttemptUnhandled = true }
                : Results.Rejected(SmrRejection.NotYetHandled, ""));

        public void Forget(AggregateAddress home, AttemptId attempt, IReadOnlyList<Dependency> receipts) =>
            throw new NotSupportedException();
    }
}
