using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests stored data with members that its class no longer has.</summary>
public sealed class UnknownMemberTests : ChangedTypesTest
{
    [Theory]
    [MemberData(nameof(Formats))]
    public void State_with_a_renamed_member_is_refused_with_type_member_and_remedies(int format)
    {
        var stored = Retype<Before, Renamed>(Save(new List<Before> { new(700) }, format));

        var error = Assert.Throws<UnreadablePartException>(() => Load<List<Renamed>>(stored)).Message;

        Assert.Contains($"\"Sum\" in {typeof(Renamed)}", error, StringComparison.Ordinal);
        Assert.Contains("[FormerName(\"Sum\")]", error, StringComparison.Ordinal);
        Assert.Contains("[DroppedMember(\"Sum\")]", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public void Messages_and_state_of_version_1_0_open_with_one_warning(int format, bool isState)
    {
        var stored = Retype<Before, Renamed>(Write(new Before(700), format, isState ? PayloadUse.State : PayloadUse.Request));

        var warnings = WarningsOf(() =>
        {
            for (var i = 0; i < 2; i++)
                Assert.Equal(new Renamed(0), isState ? Load<Renamed>(stored) : Read(stored));
        });

        Assert.Contains($"{typeof(Renamed)} has the member \"Sum\"", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Contains("[FormerName(\"Sum\")]", warnings[0], StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void State_differs_from_that_of_version_1_0_only_by_trailing_white_space(int format) =>
        Assert.Equal([.. Write(new Before(7), format, PayloadUse.State), (byte)'\n'], Save(new Before(7), format));

    [Theory]
    [MemberData(nameof(Formats))]
    public void Older_code_reads_a_state_whose_added_members_are_unset(int format) => Assert.Empty(WarningsOf(
        () => Assert.Equal(new Before(7), Load<Before>(Retype<Extended, Before>(Save(new Extended(7), format))))));

    [Theory]
    [MemberData(nameof(Formats))]
    public void Older_code_refuses_a_state_with_an_added_member_that_is_filled(int format) => Assert.All(
        new Extended[]
        {
            new(7) { Note = "a" }, new(7) { Count = 1 }, new(7) { Fee = 0.01m }, new(7) { Tags = ["a"] }, new(7) { Inner = new Before(0) },
            new(7) { Id = Guid.AllBitsSet }, new(7) { At = DateTime.UnixEpoch }, new(7) { ByName = new() { ["a"] = 0 } },
        },
        state => Assert.Throws<UnreadablePartException>(() => Load<Before>(Retype<Extended, Before>(Save(state, format)))));

    [Fact]
    public void Unset_member_is_refused_if_an_initializer_could_replace_its_value()
    {
        var stored = Retype<Enabled, Active>(Save(new Enabled { IsEnabled = false }, 2));
        Assert.Contains("IsEnabled", Assert.Throws<UnreadablePartException>(() => Load<Active>(stored)).Message, StringComparison.Ordinal);

        var extended = Replace(Save(new Active { IsActive = false }, 2), "\"IsActive\"", "\"Added\":false,\"IsActive\"");
        Assert.False(Load<Active>(extended).IsActive);
    }

    [Fact]
    public void Message_with_a_renamed_member_is_unreadable_in_the_fourth_format() => Assert.All(
        new (object Message, string Member)[]
        {
            (new Before(700), "Sum"), (new List<object> { new Before(0), new Before(700) }, "Sum"),
            (new Extended(7) { Count = 1 }, "Count"),
            (new Extended(7) { Tags = ["a"] }, "Tags"), (new Holder(1, new Renamed(2)), "Kept"),
            (new Active { IsActive = false }, "IsActive"),
            (new Shelf<Before>(ImmutableDictionary<int, Before>.Empty.Add(1, new Before(700))), "Sum"),
        },
        one => Assert.Contains(
            $"lacks \"{one.Member}\", and has the member \"Old\"",
            Assert.Throws<UnknownMemberException>(() => Read(Replace(Write(one.Message, 4), $"\"{one.Member}\"", "\"Old\""))).Message,
            StringComparison.Ordinal));

    [Theory]
    [InlineData("true")]
    [InlineData("\"text\"")]
    [InlineData("[1]")]
    [InlineData("0")]
    public void Message_is_read_if_its_unknown_member_is_unset_or_does_not_fit_the_missing_one(string value) =>
        Assert.Equal(new Before(0), Read(Replace(Write(new Before(700), 4), "\"Sum\":\"700\"", $"\"Old\":{value}")));

    [Fact]
    public void Older_code_reads_a_message_with_an_added_member() =>
        Assert.Equal(new Before(7), Read(Retype<Extended, Before>(Write(new Extended(7) { Note = "a" }, 4))));

    [Fact]
    public void Member_that_is_no_longer_stored_is_refused() =>
        Assert.Throws<UnreadablePartException>(() => Load<Computed>(Retype<Before, Computed>(Save(new Before(700), 2))));

    [Theory]
    [MemberData(nameof(Formats))]
    public void Computed_members_and_extension_data_are_not_reported(int format) => Assert.Empty(WarningsOf(() =>
    {
        Assert.Equal(8, Load<Computed>(Save(new Computed(4), format)).Sum);
        Assert.Contains("Sum", Load<Open>(Retype<Before, Open>(Save(new Before(700), format))).Rest.Keys);
    }));

    [Theory]
    [MemberData(nameof(Formats))]
    public void Dropped_member_is_discarded_without_loading_its_type(int format)
    {
        var stored = Replace(Retype<Holder, Reduced>(Save(new Holder(new Before(1), new Renamed(2)), format)), "+Before", "+Deleted");

        Assert.Empty(WarningsOf(() => Assert.Equal(new Reduced(new Renamed(2)), Load<Reduced>(stored))));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Dropped_member_that_stores_a_shared_object_is_refused(int format)
    {
        var shared = new Renamed(2);
        var stored = Retype<Holder, Reduced>(Save(new Holder(shared, shared), format));

        var error = Assert.Throws<UnreadablePartException>(() => Load<Reduced>(stored)).Message;

        Assert.Contains("another member refers", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Fallback_reader_of_the_first_format_applies_the_same_rules()
    {
        var stored = Save(new Shelf<Before>(ImmutableDictionary<int, Before>.Empty.Add(1, new Before(700))), 1);

        Assert.Equal(700, Load<Shelf<Declared>>(Retype<Before, Declared>(stored)).Items[1].Balance);
        var refusal = Assert.Throws<UnreadablePartException>(() => Load<Shelf<Renamed>>(Retype<Before, Renamed>(stored)));
        Assert.Contains("[FormerName(\"Sum\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Replica_refuses_a_snapshot_with_a_renamed_member_and_restores_it_once_the_name_is_declared()
    {
        Settings = Settings with { SnapshotChunkBytes = 10_000 };
        var old = Start(Props.Create<Keeper<Before>>());
        old.Apply(Script.Command(new Before(700)));
        var at = Script.All[^1].Id;
        var piece = Assert.Single(old.Capture(at));

        var refusing = Start(Props.Create<Keeper<Second>>());
        refusing.Tell(new RestoreSnapshot(MetaOf(at, piece.Length), refusing.Self));
        refusing.Serve(at, [InPlace(piece, nameof(Second))]);
        var cause = refusing.ExpectFailed().Cause;
        Assert.IsNotType<CorruptSnapshotException>(cause);
        Assert.Contains($"\"Sum\" in {typeof(Second)}", cause.Message, StringComparison.Ordinal);

        var repaired = Start(Props.Create<Keeper<Mapped>>());
        repaired.Restore(at, [InPlace(piece, nameof(Mapped))]);
        Assert.Equal(new Mapped(700), repaired.Value("state"));

        // The names have the same length, so the frames keep theirs.
        static byte[] InPlace(byte[] piece, string name)
        {
            var copy = piece.ToArray();
            System.Text.Encoding.UTF8.GetBytes(name, copy.AsSpan(copy.AsSpan().LastIndexOf("Before"u8)));
            return copy;
        }
    }

    public sealed record Before(decimal Sum);

    public sealed record Renamed(decimal Balance);

    public sealed record Second(decimal Balance);

    public sealed record Mapped([FormerName("Sum")] decimal Balance);

    public sealed record Declared([FormerName("Sum")] decimal Balance);

    public sealed record Shelf<T>(ImmutableDictionary<int, T> Items);

    public sealed record Holder(object First, Renamed Kept);

    [DroppedMember("First")]
    public sealed record Reduced(Renamed Kept);

    public sealed record Computed(decimal Half)
    {
        public decimal Sum => 2 * Half;
    }

    public sealed record Enabled
    {
        public bool IsEnabled { get; init; } = true;
    }

    public sealed record Active
    {
        public bool IsActive { get; init; } = true;
    }

    public sealed class Open
    {
        [JsonExtensionData]
        public Dictionary<string, Newtonsoft.Json.Linq.JToken> Rest { get; } = [];
    }

    public sealed record Extended(decimal Sum, Guid Id = default, DateTime At = default, TimeSpan Span = default)
    {
        public string? Note { get; init; }

        public string Text { get; init; } = "";

        public int Count { get; init; }

        public double Rate { get; init; }

        public decimal Fee { get; init; }

        public DateTimeOffset Offset { get; init; }

        public Before? Inner { get; init; }

        public List<string> Tags { get; init; } = [];

        public Dictionary<string, int> ByName { get; init; } = [];
    }

    private sealed class Keeper<T> : StateMachineActor
        where T : class
    {
        private T? _state;

        public Keeper()
        {
            Command<T>(state => _state = state);
            Query<string>(_ => _state);
            Snapshot(() => _state, saved => _state = saved);
        }
    }
}
