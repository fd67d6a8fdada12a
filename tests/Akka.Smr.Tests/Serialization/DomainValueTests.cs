using System.Net;
using System.Net.Mail;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;
using static Akka.Smr.Tests.Serialization.DomainValues;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the values that JSON stores from feature level 9 on, and that level 8 treats them as version 1.3.0 does.</summary>
public sealed class DomainValueTests : ChangedTypesTest
{
    private static object[] WithoutConstructor => [Quantity.Of(3), new Street("Ring", "89073"), new Price(5, "CHF"), Rating.Of(3)];

    private static object[] Texts =>
    [
        IPAddress.Loopback, IPAddress.Parse("fe80::1%3"), new MailAddress("ada@example.org", "Ada \"L\", Jr."),
        new ReadOnlyMemory<byte>([1, 2, 3, 4], 1, 2),
    ];

    [Fact]
    public void Value_is_read_back_wherever_it_is_declared() => Assert.All([.. WithoutConstructor, .. Texts], value =>
    {
        foreach (var owner in new[] { value, new Box<object>(value), Typed(value) })
        {
            Assert.Null(StateComparison.Find(owner, Read(Write(owner, 4))));
            Assert.Null(new StateCodec(Sys.Serialization, typeof(object)).FindLoss(owner, Save(owner, 4)));
        }
    });

    [Fact]
    public void Value_without_a_constructor_keeps_its_bytes_and_fails_the_checks_of_level_8() => Assert.All(WithoutConstructor, value =>
    {
        var bytes = Save(value, 4);
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(8));

        Assert.Equal(Json(bytes), Json(Save(value, 4)));
        Assert.Null(StateComparison.Find(value, Load<object>(bytes)));
        Assert.Throws<UnreadablePartException>(() => new StateCodec(Sys.Serialization, typeof(object)).FindLoss(value, bytes));
    });

    [Fact]
    public void Text_is_neither_written_nor_admitted_at_level_8() => Assert.All(Texts.Select(Typed), owner =>
    {
        var bytes = Write(owner, 4);
        using var earlier = PayloadSession.Enter(RulesFor.CheckingAt(8));

        Assert.NotNull(Record.Exception(() => Read(bytes)));
        if (owner is Box<IPAddress>)
            Assert.Throws<JsonSerializationException>(() => Write(owner, 4));
        else
            Assert.EndsWith("\"Content\":{}}", Json(Write(owner, 4)), StringComparison.Ordinal);
    });

    [Fact]
    public void Default_memory_and_a_zone_with_readable_rules_keep_their_bytes() => Assert.All(
        [Typed(default(ReadOnlyMemory<byte>)), new Box<ReadOnlyMemory<byte>?>(null), Typed(TimeZoneInfo.Utc)],
        owner =>
        {
            var bytes = Write(owner, 4);
            Assert.Equal(owner, Read(bytes));
            using var earlier = PayloadSession.Enter(RulesFor.CheckingAt(8));

            Assert.Equal(Json(bytes), Json(Write(owner, 4)));
        });

    [Fact]
    public void Time_zones_of_the_system_are_read_back() => Assert.All(
        TimeZoneInfo.GetSystemTimeZones().Where(static (_, i) => i % 20 == 0),
        zone => Assert.Equal(zone.Id, Assert.IsType<TimeZoneInfo>(Read(Write(zone, 4))).Id));

    [Fact]
    public void Fingerprint_of_a_request_covers_a_text()
    {
        Assert.NotEqual(HashOf(IPAddress.Loopback), HashOf(IPAddress.Any));
        Assert.NotEqual(HashOf(new MailAddress("a@example.org")), HashOf(new MailAddress("b@example.org")));
        Assert.NotEqual(HashOf(new ReadOnlyMemory<byte>([1])), HashOf(new ReadOnlyMemory<byte>([2])));

        RequestFingerprint HashOf(object value) => new RequestHasher(Sys.Serialization).HashRequest(Typed(value));
    }

    [Fact]
    public void Second_constructor_leaves_declared_defaults_and_initializers_in_force()
    {
        var price = Assert.IsType<Price>(Read(Retype<Amount, Price>(Write(new Amount(5), 4))));

        Assert.Equal((5m, "EUR", "net"), (price.Sum, price.Currency, price.Note));
    }

    [Fact]
    public void Stricter_constructor_accepts_stored_data_but_no_new_request()
    {
        var bytes = Retype<Phone, CheckedPhone>(Write(new Phone("0123", null), 4));

        var phone = Assert.IsType<CheckedPhone>(Read(bytes));
        Assert.Equal(("0123", null, 0), (phone.Number, phone.Label, phone.Calls.Count));
        using var request = PayloadSession.Enter(RulesFor.ReadingFromClient(null));
        Assert.Throws<ArgumentException>(() => Read(bytes));
    }

    [Fact]
    public void Private_constructor_checks_a_request()
    {
        var bytes = Write(Quantity.Of(3), 4);
        using var request = PayloadSession.Enter(RulesFor.ReadingFromClient(null));

        Assert.Equal(Quantity.Of(3), Read(bytes));
        Assert.Throws<ArgumentOutOfRangeException>(() => Read(Replace(bytes, ":3", ":-3")));
        Assert.Equal("89073", Assert.IsType<Street>(Read(Write(new Street("Ring", "89073"), 4))).PostCode);
    }

    [Fact]
    public void Object_whose_field_would_stay_unset_is_unreadable() => Assert.All(
        [Write(Token.Of("a"), 4), Retype<Phone, DialledPhone>(Write(new Phone("0123", null), 4))],
        bytes => Assert.Matches("its field _\\w+ is not stored", Assert.Throws<JsonSerializationException>(() => Read(bytes)).Message));

    [Fact]
    public void Enumeration_with_a_method_is_read_as_itself_from_level_9() => Assert.All([Stage.Open, Stage.Done, Stage.Closed], stage =>
    {
        var bytes = Write(stage, 4);
        Assert.Same(stage, Read(bytes));
        Assert.Same(stage, CopyOf(stage));
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(8));

        Assert.NotSame(stage, CopyOf(stage));
        Assert.NotSame(stage, Read(bytes));
        Assert.Null(StateComparison.Find(stage, Read(bytes)));
        Assert.DoesNotContain("$name", Json(Write(stage, 4)), StringComparison.Ordinal);

        static Stage CopyOf(Stage one) => ((List<Stage>)StateCopy.Of(new List<Stage> { one })!)[0];
    });

    [Fact]
    public void Class_whose_lambda_calls_a_private_setter_is_read_as_a_copy() => Assert.NotSame(Quota.Small, Read(Write(Quota.Small, 4)));

    [Theory]
    [InlineData("lookup", 8, true)]
    [InlineData("lookup", 9, false)]
    [InlineData("failed result", 8, false)]
    [InlineData("failed result", 9, true)]
    [InlineData("address", 8, false)]
    [InlineData("address", 9, true)]
    [InlineData("event", 8, false)]
    [InlineData("event", 9, true)]
    public void Outcome_of_a_logged_command_follows_the_level_of_its_entry(string command, byte level, bool isApplied)
    {
        var replica = Start(Props.Create(() => new Counter()));
        replica.Apply(Script.Write(EntryKind.FeatureLevel, [level, 0, 0, 0]));

        var outcome = replica.Apply(Script.Write(EntryKind.VettedCommand.Strict, Write(new Box<string>(command), 4))).Single();

        Assert.Equal(isApplied ? ReplyKind.Done : ReplyKind.Failed, outcome.Kind);
        Assert.Equal(isApplied ? 1 : 0, replica.Value(new Amount(0)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Entry_that_is_not_vetted_stays_unreadable(bool isVetted)
    {
        var kind = isVetted ? EntryKind.VettedCommand.Strict : EntryKind.Command;

        var outcome = Start(Props.Create(() => new Counter())).Apply(Script.Write(kind, Write(Quantity.Of(3), 4))).Single();

        Assert.Equal(isVetted ? ReplyKind.Done : ReplyKind.Invalid, outcome.Kind);
    }

    private static object Typed(object value) =>
        Activator.CreateInstance(typeof(Box<>).MakeGenericType(value is IPAddress ? typeof(IPAddress) : value.GetType()), value)!;

    private sealed class Counter : StateMachineActor
    {
        private int _count;

        public Counter()
        {
            Command<Box<string>>(command => Run(command.Content));
            Command<Quantity>(quantity => quantity.Pieces);
            Query<Amount>(_ => _count);
            Snapshot(() => _count, saved => _count = saved);
        }

        private object? Run(string command)
        {
            _count++;
            if (command == "event")
                Publish(Quantity.Of(1));
            return command switch
            {
                "lookup" => command.ToLookup(static letter => letter),
                "failed result" => new Attempt { Error = "taken" },
                "address" => IPAddress.Loopback,
                _ => null,
            };
        }
    }
}
