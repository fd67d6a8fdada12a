using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>An append that is not full waits for the acknowledgement of the previous one (§10.2.2).</summary>
public sealed class AppendHoldRules
{
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(20);
    private static readonly RaftOptions Holding = new() { MaxAppendHold = Hold };

    [Fact]
    public void Entries_proposed_before_the_acknowledgement_share_the_next_append()
    {
        var group = TestGroup.WithLeader(3, Holding);

        Propose(group, "a", "b", "c");
        Assert.Equal([1], SizesSentTo(group, 2));
        group.Settle();

        Assert.Equal([1, 2], SizesSentTo(group, 2));
        Assert.All(group.Members, member => Assert.Equal(["a", "b", "c"], member.Commands));
    }

    [Fact]
    public void Without_a_hold_every_entry_is_sent_at_once()
    {
        var group = TestGroup.WithLeader(3);

        Propose(group, "a", "b", "c");

        Assert.Equal([1, 1, 1], SizesSentTo(group, 2));
    }

    [Fact]
    public void Append_with_the_maximum_number_of_entries_is_not_held()
    {
        var group = TestGroup.WithLeader(3, Holding with { MaxAppendEntries = 2 });

        Propose(group, "a", "b", "c", "d");

        Assert.Equal([1, 2], SizesSentTo(group, 2));
    }

    [Fact]
    public void Append_with_the_maximum_size_is_not_held()
    {
        var group = TestGroup.WithLeader(3, Holding with { MaxAppendBytes = 1000 });

        Propose(group, "a", new string('b', 1000), new string('c', 400), new string('d', 400), new string('e', 400));

        Assert.Equal([1, 1, 2], SizesSentTo(group, 2));
    }

    [Fact]
    public void No_more_entries_are_held_than_the_log_keeps_after_a_snapshot()
    {
        var group = TestGroup.WithLeader(3, Holding with { TrailingEntries = 1 });

        Propose(group, "a", "b", "c");

        Assert.Equal([1, 2], SizesSentTo(group, 2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Hold_ends_at_its_deadline_if_an_append_or_its_acknowledgement_is_lost(bool losesAppend)
    {
        var group = TestGroup.WithLeader(3, Holding);
        Propose(group, "a", "b");
        if (!losesAppend)
            group.Deliver(envelope => envelope.Body is AppendEntries);
        group.Lose(_ => true);

        group.Run(Hold / 2);
        Assert.Empty(group[1].Commands);
        group.Run(Hold / 2);

        Assert.All(group.Members, member => Assert.Equal(["a", "b"], member.Commands));
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat { Round: > 0 });
    }

    [Fact]
    public void Heartbeat_during_a_hold_does_not_take_the_held_entries_for_lost()
    {
        var group = TestGroup.WithLeader(3, Holding);
        group[2].WritesAtOnce = group[3].WritesAtOnce = false;
        Propose(group, "a", "b");

        var read = group.Read(group[1]);
        group.Settle();

        Assert.Equal([read], Assert.Single(group[1].EffectsOf(EffectKind.ReadReady)).Waiters.ToArray());
        Assert.Equal([1], SizesSentTo(group, 2));
    }

    [Fact]
    public void Held_append_carries_the_commit_index_of_the_acknowledgement_that_released_it()
    {
        var group = TestGroup.WithLeader(3, Holding with { CommitNewsDelay = TimeSpan.FromMilliseconds(50) });

        Propose(group, "a", "b");
        group.Settle();
        Assert.Equal(["a"], group[2].Commands);
        Assert.DoesNotContain(group[1].Sent, envelope => envelope.Body is Heartbeat);

        group.Run(TimeSpan.FromMilliseconds(50));
        Assert.Equal(["a", "b"], group[2].Commands);
    }

    [Fact]
    public void Read_through_a_follower_releases_the_committed_entries_that_are_held_for_it()
    {
        var group = TestGroup.WithLeader(3, Holding);
        group[3].WritesAtOnce = false;
        Propose(group, "a", "b");
        group.Settle();
        Assert.Equal(["a", "b"], group[1].Commands);
        Assert.Equal([1], SizesSentTo(group, 3));

        group.Read(group[3]);
        group.Settle();

        Assert.Equal([1, 1], SizesSentTo(group, 3));
    }

    [Fact]
    public void Nothing_is_held_for_a_follower_whose_round_trip_exceeds_the_hold()
    {
        var group = TestGroup.Of(3, Holding);
        group.Advance(group.Options.ElectionTimeoutMax);
        group[1].FireTimer();
        while (group.InFlight.Count > 0)
        {
            group.Advance(Hold);
            group.Deliver(_ => true);
        }

        group.ClearRecorded();
        Propose(group, "a", "b", "c");

        Assert.Equal([1, 1, 1], SizesSentTo(group, 2));
    }

    [Fact]
    public void Leadership_transfer_releases_held_entries()
    {
        var group = TestGroup.WithLeader(3, Holding);
        Propose(group, "a", "b");

        group.Transfer(group[1], 2);

        Assert.Equal([1, 1], SizesSentTo(group, 2));
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(0, false)]
    public void Leader_expects_a_prompt_commit_only_of_uncommitted_entries_and_from_a_quorum_within_the_hold(int hold, bool expects)
    {
        var group = TestGroup.WithLeader(3, new RaftOptions { MaxAppendHold = TimeSpan.FromMilliseconds(hold) });
        Assert.False(group[1].Replica.ExpectsPromptCommit);

        Propose(group, "a");
        Assert.Equal(expects, group[1].Replica.ExpectsPromptCommit);
        group.Settle();

        Assert.All(group.Members, member => Assert.False(member.Replica.ExpectsPromptCommit));
    }

    [Fact]
    public void Leader_expects_no_prompt_commit_while_only_its_distant_follower_is_up()
    {
        var group = TestGroup.Of(3, Holding);
        group.Isolate(group[3]);
        group.Elect(1);
        group.Heal();
        group.Isolate(group[2]);
        for (var elapsed = TimeSpan.Zero; elapsed < group.Options.ElectionTimeoutMax; elapsed += Hold)
        {
            group.Advance(Hold);
            group.Deliver(_ => true);
            group.FireDueTimers();
        }

        Propose(group, "a");

        Assert.Equal((RoleKind.Leader, false), (group[1].Replica.Role, group[1].Replica.ExpectsPromptCommit));
    }

    private static void Propose(TestGroup group, params string[] commands)
    {
        foreach (var command in commands)
            group.Propose(group[1], command);
    }

    private static int[] SizesSentTo(TestGroup group, long member) =>
        [.. group[1].SentTo<AppendEntries>(group[member]).Select(append => append.Entries.Length)];
}
