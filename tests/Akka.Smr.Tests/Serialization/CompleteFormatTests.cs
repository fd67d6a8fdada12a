using Akka.Actor;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the fourth payload format, in which stored values do not depend on their declarations.</summary>
[Hazard(105)]
public sealed class CompleteFormatTests : ChangedTypesTest
{
    public enum OldMovement { Receipt }

    public enum NewMovement { Unknown, Receipt }

    [Fact]
    public void Added_parameters_get_their_declared_defaults()
    {
        Assert.Equal(new Wallet(7), Load<Wallet>(Retype<OldWallet, Wallet>(Save(new OldWallet(7), 4))));
        Assert.Equal(new Money(7), Read(Retype<OldWallet, Money>(EntityMessages.Encode(Sys.Serialization, new OldWallet(7)))));
    }

    [Fact]
    public void State_of_an_earlier_format_keeps_its_meaning_and_reports_the_defaults_that_it_ignores()
    {
        var stored = Retype<OldWallet, Wallet>(Save(new OldWallet(7), 2));
        Assert.Empty(WarningsOf(() => Load<Wallet>(Save(new Wallet(7, Rate: 0), 2))));

        var warnings = WarningsOf(() => Assert.Equal(new Wallet(7, false, 0, null, null), Load<Wallet>(stored)));

        Assert.Equal(["IsActive", "Rate", "Currency", "Day"], warnings.Select(static warning => warning.Split('"')[1]));
    }

    [Fact]
    public void Stored_null_and_zero_are_not_replaced_by_declared_defaults() => Assert.All(
        new object[] { new Wallet(0, false, 0, null, null), new Money(0, null), new Omitting(null, 0) },
        value => Assert.All([2, 3, 4], format => Assert.Equal(value, Read(Write(value, format)))));

    [Fact]
    public void Collections_are_read_as_in_the_second_format() => Assert.All(
        PayloadSamples.Collections, value => Assert.Equal(Json(Write(Read(Write(value, 2))!, 2)), Json(Write(Read(Write(value, 4))!, 2))));

    [Fact]
    public void Output_of_a_strict_entry_survives_a_changed_initializer_and_zero_member() => Assert.Equal(
        new NewMoved(NewMovement.Receipt) { IsBillable = false },
        Read(Retype<OldMoved, NewMoved>(Run(EntryKind.VettedCommand.Strict, Write(new OldMoved(OldMovement.Receipt), 4)))));

    [Fact]
    public void Value_that_the_changed_type_cannot_hold_is_unreadable()
    {
        Assert.ThrowsAny<JsonException>(() => Read(Retype<Measured, Counted>(Write(new Measured(null, 0), 4))));
        Assert.ThrowsAny<JsonException>(() => Read(Retype<Measured, Counted>(Write(new Measured(1.5, 0), 4))));
        Assert.Throws<UnknownMemberException>(() => Read(Replace(Write(new Counted(1, 2), 4), ":2", ":2.5")));
    }

    [Fact]
    public void Undeclared_rename_does_not_turn_a_stored_false_into_the_default() =>
        Assert.Throws<UnreadablePartException>(() => Load<Wallet>(Replace(Save(new Wallet(7, false), 4), "IsActive", "IsOpen")));

    [Fact]
    public void Command_gets_declared_defaults_only_in_a_strict_entry()
    {
        var command = Retype<OldWallet, Wallet>(Write(new OldWallet(7), 4));

        Assert.Equal(true, Read(Run(EntryKind.VettedCommand.Strict, command)));
        Assert.Equal(false, Read(Run(EntryKind.VettedCommand.Checked, command)));
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 2)]
    public void Row_has_every_member_unless_an_earlier_version_may_write_it_too(bool isEarlier, int format)
    {
        var value = new Wallet(7, false);
        using var scope = PayloadSession.Enter(new() { WritesAsEarlier = isEarlier });

        Assert.Equal(Save(value, format), new ValueCodec(Sys.Serialization, typeof(Wallet)).Encode(value));
    }

    [Fact]
    public void Summary_of_a_state_survives_added_defaults()
    {
        var before = FingerprintSummary.Of(new OldWallet(7), omitsDefaults: true);

        Assert.Equal(before, FingerprintSummary.Of(new Wallet(7), omitsDefaults: true));
        Assert.NotEqual(before, FingerprintSummary.Of(new Wallet(7, Rate: 2), omitsDefaults: true));
    }

    [Fact]
    public void Snapshot_records_that_entries_are_strict() =>
        Assert.Equal(7, SnapshotHeader.Decode(new SnapshotHeader(default, []) { FeatureLevel = 7 }.Encode()).FeatureLevel);

    [Fact]
    public void Hash_of_a_row_survives_an_added_member() => Assert.Equal(
        TableRow.Create(KeySpace.Rows, [1], Save(new OldWallet(7), 4), index: 5).Hash,
        TableRow.Create(KeySpace.Rows, [1], Save(new Wallet(7), 4), index: 5).Hash);

    [Fact]
    public void Restored_snapshot_of_an_earlier_format_is_reported_as_outdated_once()
    {
        var (old, upgraded) = (Start(Props.Create(() => new Echo())), Start(Props.Create(() => new Echo())));
        old.Apply(Script.Noop());
        upgraded.Restore(Script.All[^1].Id, old.Capture(Script.All[^1].Id));

        Assert.Equal([false, true, false], new[] { EntryKind.VettedCommand, EntryKind.VettedCommand.Strict, EntryKind.VettedCommand.Strict }
            .Select(IsOutdatedAfter).ToList());

        bool IsOutdatedAfter(EntryKind kind)
        {
            upgraded.Tell(new ApplyEntries(new[] { Script.Write(kind, Write(new Wallet(7), 4)) }, WantReplies: true));
            return upgraded.Probe.ExpectMsg<EntriesApplied>().IsSnapshotOutdated;
        }
    }

    private byte[] Run(EntryKind kind, byte[] command) =>
        Assert.Single(Start(Props.Create(() => new Echo())).Apply(new StateMachines.LogScript(Sys).Write(kind, command))).Payload.ToArray();

    public sealed record OldWallet(decimal Balance);

    public sealed record Wallet(
        decimal Balance, bool IsActive = true, decimal Rate = 1, string? Currency = "EUR", DayOfWeek? Day = DayOfWeek.Friday);

    public readonly record struct Money(decimal Balance, string? Currency = "EUR");

    public sealed record Omitting(
        [property: JsonProperty(NullValueHandling = NullValueHandling.Ignore)] string? Currency = "EUR",
        [property: JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)] int Count = 1);

    public sealed record Measured(double? Count, long Total);

    public sealed record Counted(int Count = 1, long Total = 0);

    public sealed record OldMoved(OldMovement Kind)
    {
        public bool IsBillable { get; init; }
    }

    public sealed record NewMoved(NewMovement Kind)
    {
        public bool IsBillable { get; init; } = true;
    }

    private sealed class Echo : StateMachineActor
    {
        public Echo()
        {
            Command<OldMoved>(moved => moved);
            Command<Wallet>(wallet => wallet.IsActive);
            Snapshot(() => 0, _ => { });
        }
    }
}
