using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Serialization;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the former names of types and members.</summary>
public sealed class FormerNameTests : ChangedTypesTest
{
    private const string Here = "Akka.Smr.Tests.Serialization.FormerNameTests+";

    [Theory]
    [MemberData(nameof(Formats))]
    [Hazard(90)]
    public void Moved_and_renamed_type_writes_and_reads_the_bytes_of_the_original(int format) =>
        Assert.All(Enum.GetValues<PayloadUse>(), use =>
        {
            Check(new Original(7, "a"), new Deposit(7, "a"));
            Check(new List<Original[]> { new[] { new Original(7, "a") } }, new List<Deposit[]> { new[] { new Deposit(7, "a") } });
            Check(
                new Dictionary<string, object> { ["a"] = new Original(7, "") },
                new Dictionary<string, object> { ["a"] = new Deposit(7, "") });

            void Check(object original, object moved)
            {
                var stored = Replace(Write(original, format, use), $"{Here}Original, Akka.Smr.Tests", "Billing.Payment, Billing");
                stored = Replace(stored, $"{Here}Original[], Akka.Smr.Tests", "Billing.Payment[], Billing");
                Assert.Equal(Json(stored), Json(Write(moved, format, use)));
                Assert.Equal(Structure.Of(moved), Structure.Of(Read(stored)));
            }
        });

    [Theory]
    [MemberData(nameof(Formats))]
    public void Nested_and_generic_types_follow_their_declarations(int format)
    {
        Check(new Outer.Inner(1), "Old.Shell+Inner, Akka.Smr.Tests");
        Check(new Outer.Changed(1), "Old.Shell+Earlier, Akka.Smr.Tests");
        Check(new Box<Deposit>(new Deposit(1, "a")), $"{Here}Crate`1[[Billing.Payment, Billing]], Akka.Smr.Tests");
        Check(new Rootless(1), "\"Top, Akka.Smr.Tests");

        void Check(object value, string name)
        {
            Assert.Contains(name, Json(Write(value, format)), StringComparison.Ordinal);
            Assert.Equal(value, Read(Write(value, format)));
        }
    }

    [Fact]
    public void Enum_that_is_declared_as_object_keeps_its_former_name()
    {
        Assert.Equal("\u0002[\"Old.Color, Akka.Smr.Tests\",1]", Json(Write(Shade.Dark, 2)));
        Assert.Equal(Shade.Dark, Read(Write(Shade.Dark, 2)));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Other_names_and_the_current_names_are_read(int format)
    {
        var stored = Write(new Deposit(7, "a"), format);
        Assert.All(
            new[]
            {
                Replace(stored, "Billing.Payment, Billing", "Sales.Payment, Akka.Smr.Tests"),
                Replace(stored, "Billing.Payment, Billing", $"{Here}Deposit, Akka.Smr.Tests"),
                Replace(stored, "\"Sum\"", "\"Total\""), Replace(stored, "\"Sum\"", "\"Amount\""),
            },
            payload => Assert.Empty(WarningsOf(() => Assert.Equal(new Deposit(7, "a"), Read(payload)))));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Properties_fields_and_parameters_of_any_kind_of_type_can_be_renamed(int format)
    {
        Check(new Settable { Balance = 7 }, one => one.Balance);
        Check(new Constructed(7), one => one.Balance);
        Check(new Derived(7), one => one.Balance);
        Check(new Box<Value?>(new Value(7)), one => one.Content!.Value.Balance);
        Check(new Required(7, "a"), one => one.Balance);

        void Check<T>(T value, Func<T, long> balanceOf)
        {
            var stored = Write(value!, format);
            Assert.Contains("\"Sum\":7", Json(stored), StringComparison.Ordinal);
            Assert.Equal(7, balanceOf((T)Read(stored)!));
            Assert.Equal(7, balanceOf((T)Read(Replace(stored, "\"Sum\"", "\"Balance\""))!));
        }
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Members_can_exchange_their_names(int format) => Assert.Equal(
        new Swapped(Note: 7, Sum: "a"), Read(Retype<Original, Swapped>(Write(new Original(7, "a"), format))));

    [Theory]
    [MemberData(nameof(Formats))]
    public void Conflicting_declarations_are_refused_with_both_parties(int format)
    {
        Check(new Left(), "Old.Twin", "+Left", "+Right");
        Check(new Usurper(), "+Occupied", "+Usurper");
        Check(new Malformed(), "is not a type name", "+Malformed");
        Check(new Collides(1, 2), "two members", "Sum and Balance");
        Check(new Contradicts(1), "two different [FormerName]");
        Check(new StillThere(1), "[DroppedMember(\"Sum\")]");
        var ambiguous = Replace(Write(new Rootless(1), format), "Top,", "Old.Twin,");
        Assert.Contains("+Right", Assert.Throws<NameDeclarationException>(() => Read(ambiguous)).Message, StringComparison.Ordinal);

        void Check(object value, params string[] parts)
        {
            var error = Assert.Throws<NameDeclarationException>(() => Write(value, format)).Message;
            Assert.All(parts, part => Assert.Contains(part, error, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Moved_type_keeps_the_name_by_which_proxies_and_replicas_know_it()
    {
        Assert.Equal("Billing.Payment, Billing", HandledType.NameOf(typeof(Deposit)));
        Assert.Equal(
            HandledType.NameOf(typeof(List<Original>))
                .Replace($"{Here}Original, Akka.Smr.Tests", "Billing.Payment, Billing", StringComparison.Ordinal),
            HandledType.NameOf(typeof(List<Deposit>)));
        Assert.Equal(MessageKind.Command, new TypeClassifier([new("Billing.Payment, Billing", false)]).Classify(typeof(Deposit)));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Allowed_types_apply_to_the_type_that_a_former_name_stands_for(int format)
    {
        var payload = Write(new Deposit(7, "a"), format, PayloadUse.Request);

        Assert.True(IsAllowed(new AllowedTypes([typeof(Deposit)], [])));
        Assert.True(IsAllowed(new AllowedTypes([], ["Billing.*"])));
        Assert.False(IsAllowed(new AllowedTypes([typeof(Original)], [])));

        bool IsAllowed(AllowedTypes types)
        {
            using var rules = PayloadSession.Enter(RulesFor.ReadingFromClient(types.Restrict()));
            return Record.Exception(() => Read(payload)) is null;
        }
    }

    [Fact]
    public void Binder_of_the_user_still_maps_and_forbids_types()
    {
        var binding = NewtonSoftJsonSerializerSetup.Create(settings => settings.SerializationBinder = new Binder());
        using var system = ActorSystem.Create("bound", ActorSystemSetup.Create(binding));
        Assert.All(Enumerable.Range(1, 3), format =>
        {
            var mapped = Replace(Write(new Settable { Balance = 7 }, format), Here, "Mapped.");
            Assert.Equal(new Settable { Balance = 7 }, UserPayload.Decode(system.Serialization, mapped));
            Assert.Equal(new Deposit(7, "a"), UserPayload.Decode(system.Serialization, Write(new Deposit(7, "a"), format)));
            Assert.Throws<JsonSerializationException>(() => UserPayload.Decode(system.Serialization, Write(new Rootless(1), format)));
        });
    }

    [Fact]
    public void Old_and_new_nodes_recognize_a_type_that_a_binder_writes_under_its_old_name()
    {
        const string old = "Mapped.Original, Akka.Smr.Tests";
        var binding = NewtonSoftJsonSerializerSetup.Create(settings => settings.SerializationBinder = new Binder());
        using var system = ActorSystem.Create("bound", ActorSystemSetup.Create(binding));
        var json = UserJson.Of(system.Serialization);
        var handlers = new HandlerTable();
        handlers.Add(new Handler<Original>(_ => null, isQuery: true));
        handlers.Add(new Handler<Settable>(_ => null, isQuery: false));

        Assert.Equal(
            [new(HandledType.NameOf(typeof(Original)), true), new(old, true), new(HandledType.NameOf(typeof(Settable)), false)],
            handlers.Describe(json.BoundNameOf));
        Assert.Equal(MessageKind.Query, new TypeClassifier([new(old, true)], json.BoundNameOf).Classify(typeof(Original)));
    }

    public sealed record Original(long Sum, string Note);

    [FormerName("Billing.Payment, Billing", "Sales.Payment")]
    public sealed record Deposit([FormerName("Sum", "Total")] long Amount, string Note);

    public sealed record Swapped([FormerName("Sum")] long Note, [FormerName("Note")] string Sum);

    [FormerName("Old.Shell")]
    public static class Outer
    {
        public sealed record Inner(long Count);

        [FormerName("Earlier")]
        public sealed record Changed(long Count);
    }

    [FormerName("Crate")]
    public sealed record Box<T>(T Content);

    [FormerName("global::Top")]
    public sealed record Rootless(long Count);

    [FormerName("Old.Color")]
    public enum Shade
    {
        Light,
        Dark,
    }

    public sealed record Settable
    {
        [FormerName("Sum")]
        public long Balance { get; set; }
    }

    public sealed class Constructed([FormerName("sum")] long balance)
    {
        public long Balance => balance;
    }

    public abstract record Base([FormerName("Sum")] long Balance);

    public sealed record Derived(long Balance) : Base(Balance);

    public record struct Value([FormerName("Sum")] long Balance);

    public sealed record Required([FormerName("Sum")] long Balance, [property: JsonRequired] string Note);

    [FormerName("Old.Twin")]
    public sealed record Left;

    [FormerName("Old.Twin")]
    public sealed record Right;

    public sealed record Occupied;

    [FormerName(nameof(Occupied))]
    public sealed record Usurper;

    [FormerName("List<int>")]
    public sealed record Malformed;

    public sealed record Collides(long Sum, [FormerName("Sum")] long Balance);

    public sealed record Contradicts([FormerName("Sum")][property: FormerName("Total")] long Balance);

    [DroppedMember("Sum")]
    public sealed record StillThere(long Sum);

    private sealed class Binder : DefaultSerializationBinder
    {
        public override void BindToName(Type serializedType, out string? assemblyName, out string? typeName) => (assemblyName, typeName) =
            (serializedType.Assembly.FullName, serializedType == typeof(Original) ? "Mapped.Original" : serializedType.FullName);

        public override Type BindToType(string? assemblyName, string typeName) => typeName == typeof(Rootless).FullName
            ? throw new SerializationException("The type is forbidden.")
            : base.BindToType(assemblyName, typeName.Replace("Mapped.", Here, StringComparison.Ordinal));
    }
}
