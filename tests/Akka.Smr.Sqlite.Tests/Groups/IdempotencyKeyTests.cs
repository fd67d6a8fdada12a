using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>Idempotency keys of a group, with its state in memory and in tables.</summary>
[Trait("Category", "Slow")]
public sealed class IdempotencyKeyTests
{
    private const string InKeyFile = "tables.keys-above-bytes = 1";

    public static TheoryData<Type, string> Machines => new()
    {
        { typeof(TillInMemory), "rollback-checkpoint-bytes = 0" },
        { typeof(TillInMemory), InKeyFile },
        { typeof(TillOnDisk), "rollback-checkpoint-bytes = 0" },
    };

    [Theory]
    [MemberData(nameof(Machines))]
    [Hazard(106)]
    [Hazard(107)]
    public void Keys_keep_their_outcomes_through_a_snapshot_transfer_a_restart_and_a_restore(Type machine, string settings)
    {
        using var folder = new TemporaryFolder();
        var backup = Path.Combine(folder.Path, "till.backup").Replace('\\', '/');
        TableGroup.Run(
            group =>
            {
                group.AssertConverged();
                group.World["n3"].Kill();
                UseKeys(group);
                AssertKeysAreKept(group);
                group.Snapshot();

                // In memory, this rolls back to the stored snapshot, which lacks the later keys.
                Assert.Equal(110, Send(group, new Pay(0), "in the log").Value);
                Assert.Equal(SmrOutcome.Failed, Send(group, new Pay(-500), "rolled back").Outcome);
                group.Group.Start("n3");
                group.AssertConverged();
                AssertKeysAreKept(group);
                Restart(group, Props.Create(machine));
                AssertKeysAreKept(group);
                group.AssertConverged();
                group.Await(group["n1"].Backup(backup));
            },
            settings, machine: Props.Create(machine));

        ReplayCheck.Of(Props.Create(machine), backup);
        TableGroup.Run(
            group =>
            {
                group.AssertConverged();
                AssertKeysAreKept(group);
                Assert.Equal(SmrKeyState.Done, LookUp(group, "in the log").State);
            },
            $"restore-from = \"{backup}\"", machine: Props.Create(machine), seed: 2);
    }

    [Theory]
    [MemberData(nameof(Machines))]
    public void Key_expires_after_the_leaders_retention_and_a_retry_does_not_extend_it(Type machine, string placement) => TableGroup.Run(
        group =>
        {
            group.AssertConverged();
            group.World["n1"].Kill();
            group.Leader();
            var system = group.World["n1"].Start();
            var settings = GroupSettings.Create(TableGroup.Name, system.Settings.Config);
            Smr.Get(system).Start(settings with { IdempotencyKeyRetention = TimeSpan.FromSeconds(1) }, Props.Create(machine));
            group.AssertConverged();
            for (var i = 1; i <= 20; i++)
                Assert.Equal(i, Send(group, new Pay(1), $"{i}").Value);
            group.Snapshot();
            group.World.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(1, Send(group, new Pay(1), "1").Value);

            group.World.RunFor(TimeSpan.FromSeconds(10));
            Assert.Equal(25, Send(group, new Pay(5), "1").Value);
            Assert.Equal(SmrKeyState.NotFound, LookUp(group, "2").State);
            Sweep(group);
            Assert.Equal(25, Send(group, new Pay(5), "1").Value);
            if (machine == typeof(TillOnDisk) || placement == InKeyFile)
                Assert.Equal(1, KeyRows(group));
        },
        $"idempotency-key-retention = 20 s, {placement}", machine: Props.Create(machine));

    [Fact]
    public void Upgrade_to_tables_moves_the_keys_to_disk() => TableGroup.Run(
        group =>
        {
            UseKeys(group);
            Restart(group, Props.Create<UpgradedTill>());
            group.Until(() => group.Running.All(node => group.Status(node).StateMachineVersion == 2));
            AssertKeysAreKept(group);
            Sweep(group);
            Assert.Equal(2, KeyRows(group));
            AssertKeysAreKept(group);
        },
        machine: Props.Create<TillInMemory>());

    [Fact]
    public void Retry_gets_its_first_reply_while_a_member_cannot_run_the_command() => TableGroup.Run(
        group =>
        {
            UseKeys(group);
            group.Snapshot();
            foreach (var node in group.Group.Members)
                group.World[node].Kill();
            group.Group.Start("n1");
            group.Group.Start("n2");
            group.Leader();
            group.Group.Start("n3", Props.Create<Store>());
            group.AssertConverged();

            // Both are sent at once. Later, the proxy may have n3's list of handlers, and reject them itself.
            var retry = group["n1"].ExecuteWithKey<long>(new Pay(10), "paid");
            Assert.Equal(SmrRejection.NotYetHandled, Send(group, new Pay(10), "new").Rejection);
            Assert.Equal(10, TableGroup.Done(group.Await(retry)));
        },
        machine: Props.Create<TillOnDisk>());

    [Fact]
    [Hazard(107)]
    public void Any_string_is_a_key_and_keys_take_no_sessions() => TableGroup.Run(
        group =>
        {
            string[] keys = ["a", "A", " ", "\0", "\uD800", "\uD801", new('k', 100_000), new('k', 100_001)];
            for (var i = 0; i < 2 * keys.Length; i++)
                Assert.Equal((i % keys.Length) + 1, Send(group, new Pay(1), keys[i % keys.Length]).Value);
            Assert.Equal(6L, LookUp(group, "\uD801").Reply);
            Assert.Equal(SmrRejection.InvalidKey, Send(group, new Pay(1), "").Rejection);
            Assert.Equal(SmrRejection.InvalidKey, Send(group, new SmrCommand(new Pay(1), "session", 1), "both").Rejection);
            Assert.Equal(SmrRejection.NotHandled, Send(group, new GetTotal(), "query").Rejection);
        },
        "sessions.max-sessions = 2", members: 1, machine: Props.Create<TillInMemory>());

    [Fact]
    [Hazard(106)]
    public void Ask_with_a_reused_key_throws_with_the_first_outcome_even_if_its_reply_is_large() => TableGroup.Run(
        group =>
        {
            var till = group["n1"].Proxy;
            Assert.InRange(group.Await(till.Ask<string>(new SmrKeyedCommand(new Repeat(5000), "large"))).Length, 5000, int.MaxValue);
            var reused = Assert.Throws<SmrKeyReusedException>(() => group.Await(till.Ask<long>(new SmrKeyedCommand(new Pay(1), "large"))));
            Assert.Equal((SmrKeyState.Done, true), (reused.FirstOutcome.State, reused.FirstOutcome.HasReply));
            Assert.Equal(reused.FirstOutcome, group.Await(till.Ask<SmrKeyOutcome>(new SmrKeyLookup("large"))));
        },
        "max-command-bytes = 4 KiB", members: 1, machine: Props.Create<TillInMemory>());

    private static void UseKeys(TableGroup group)
    {
        group.Leader();
        Assert.Equal(10, Send(group, new Pay(10), "paid").Value);
        Assert.Equal(SmrOutcome.Failed, Send(group, new Pay(-50), "refused").Outcome);
        TableGroup.Done(group.Await(group["n1"].Execute<long>(new Pay(100), "in a session", 1)));
    }

    private static void AssertKeysAreKept(TableGroup group)
    {
        foreach (var node in group.Running)
        {
            var (paid, refused) = (Send(group, new Pay(10), "paid", node), Send(group, new Pay(-50), "refused", node));
            Assert.Equal((10, SmrOutcome.Failed, "overdrawn"), (paid.Value, refused.Outcome, refused.Detail));
            Assert.DoesNotContain("Rejection", paid.ToString(), StringComparison.Ordinal);
            var first = new SmrKeyOutcome { State = SmrKeyState.Done, HasReply = true, Reply = 10L, Index = paid.Index };
            var reused = Send(group, new Pay(500), "paid", node);
            Assert.Equal((SmrOutcome.Rejected, SmrRejection.KeyReused, first), (reused.Outcome, reused.Rejection, reused.FirstOutcome));
            Assert.Equal(first, LookUp(group, "paid", node));
            Assert.Equal(
                new() { State = SmrKeyState.Failed, Failure = SmrFailure.Threw, Detail = "overdrawn", Index = refused.Index },
                LookUp(group, "refused", node));
            Assert.Equal(SmrKeyOutcome.NotFound, LookUp(group, "unused", node));
            Assert.Equal(SmrRejection.KeyReused, Send(group, new Pay(100), "in a session", node).Rejection);
            Assert.Equal(SmrRejection.InvalidSession, group.Await(group[node].Execute<long>(new Pay(10), "paid", 1)).Rejection);
            Assert.Equal(110, group.Query<long>(new GetTotal(), node));
        }
    }

    private static void Restart(TableGroup group, Props machine)
    {
        foreach (var node in group.Group.Members)
        {
            group.World[node].Kill();
            group.Group.Start(node, machine);
        }

        group.Leader();
    }

    private static void Sweep(TableGroup group)
    {
        for (var i = 0; i < 16; i++)
            group.Execute<long>(new Pay(0));
        group.Snapshot();
    }

    private static int KeyRows(TableGroup group) => group.File("n2").Scan(KeySpace.Rows, new KeyRange([1], [2])).Count();

    private static SmrResult<long> Send(TableGroup group, object command, string key, string node = "n1") =>
        group.Await(group[node].ExecuteWithKey<long>(command, key));

    private static SmrKeyOutcome LookUp(TableGroup group, string key, string node = "n1") =>
        TableGroup.Done(group.Await(group[node].LookUpKey(key)));
}
