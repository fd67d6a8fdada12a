using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests the outcome that a caller receives when one shard redirects its request and the next shard rejects it.</summary>
public sealed class RoutedRequestTests
{
    [Theory]
    [InlineData(true, true, SmrOutcome.Unknown)]
    [InlineData(true, false, SmrOutcome.Rejected)]
    [InlineData(false, true, SmrOutcome.Rejected)]
    public async Task Redirected_session_command_reports_unknown_instead_of_rejected(
        bool isInSession, bool wasRedirected, SmrOutcome expected)
    {
        var asker = new TaskRequestCompletion<int>(TaskCreationOptions.None);
        var request = new RoutedRequest(ActorRefs.Nobody,
            asker)
        { Number = 1, Slice = 0, Deadline = default, Message = isInSession ? new SmrCommand(new Add(1), "s", 1) : new Add(1) };

        if (wasRedirected)
            request.Answer(Results.Done(new WrongShard(2), default));
        Assert.False(asker.Result.IsCompleted);
        request.Answer(Results.Rejected(SmrRejection.NoLeader, ""));

        Assert.Equal(expected, (await asker.Result).Outcome);
    }
}
