using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests the outcome that a caller receives when one shard redirects its request and the next shard rejects it.</summary>
public sealed class LetterTests
{
    [Theory]
    [InlineData(true, true, SmrOutcome.Unknown)]
    [InlineData(true, false, SmrOutcome.Rejected)]
    [InlineData(false, true, SmrOutcome.Rejected)]
    public async Task A_command_whose_session_has_moved_is_not_said_to_be_without_effect(bool isInSession, bool wasSentOn, SmrOutcome expected)
    {
        var asker = new TaskRequestCompletion<int>(TaskCreationOptions.None);
        var letter = new RoutedRequest(ActorRefs.Nobody, asker) { Number = 1, Slice = 0, Until = default, Message = isInSession ? new SmrCommand(new Add(1), "s", 1) : new Add(1) };

        if (wasSentOn)
            letter.Answer(Results.Done(new WrongShard(2), default));
        Assert.False(asker.Result.IsCompleted);
        letter.Answer(Results.Rejected(SmrRejection.NoLeader, ""));

        Assert.Equal(expected, (await asker.Result).Outcome);
    }
}
