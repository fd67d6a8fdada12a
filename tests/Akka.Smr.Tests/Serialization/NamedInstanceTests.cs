using System.Collections.Immutable;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests singletons and enumeration classes, and the objects that only resemble them.</summary>
public sealed class NamedInstanceTests : ChangedTypesTest
{
    public interface IPhase;

    private static object[] Recognized =>
        [Closed.Instance, Size.Small, Size.Large, Country.Norway, Idle.Default, Paused.Instance, Archived.Instance, Tier.Free, Tier.Pro];

    private static object[] Named => [Color.Red, Color.Green, Plan.Basic, Plan.Gold, Retries.Default, Retries.Standard];

    [Fact]
    public void Named_instance_reads_back_as_itself_wherever_it_is_declared() => Assert.All([.. Recognized, .. Named], instance =>
    {
        var state = Load<Places>(Save(new Places(instance, [instance, instance], new() { [instance] = 1 }), 4));

        Assert.All(
            [Read(Write(instance, 4)), Read(Write(instance, 4)), state.Any, .. state.Items, .. state.Counts.Keys],
            read => Assert.Same(instance, read));
    });

    [Fact]
    public void Typed_members_of_a_plain_record_read_back_as_themselves() => Assert.All(Enumerable.Range(0, 2), _ =>
    {
        // The second read of a type takes the fast path, if the type has one.
        var read = (Parcel)Read(Write(new Parcel(Closed.Instance, Size.Large), 4))!;

        Assert.Same(Closed.Instance, read.Phase);
        Assert.Same(Size.Large, read.Size);
    });

    [Fact]
    public void Instance_that_its_members_identify_keeps_its_bytes() => Assert.All(Recognized, instance =>
    {
        var bytes = Write(instance, 4);
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(7));

        Assert.Equal(Json(bytes), Json(Write(instance, 4)));
        Assert.NotSame(instance, Read(bytes));
    });

    [Fact]
    public void Instance_that_its_members_do_not_identify_is_stored_by_name() =>
        Assert.EndsWith("\"$name\":\"Basic\"}\t/*4*//*8*/", Json(Write(Plan.Basic, 4)), StringComparison.Ordinal);

    [Fact]
    public void Instance_with_the_members_of_another_has_no_mark_and_is_a_copy_at_level_7()
    {
        var (color, retries) = (Write(Color.Green, 4), Write(Retries.Standard, 4));
        Assert.EndsWith("\"$name\":\"Green\"}", Json(color), StringComparison.Ordinal);
        Assert.EndsWith("\"Count\":3,\"$name\":\"Standard\"}", Json(retries), StringComparison.Ordinal);
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(7));

        Assert.NotSame(Color.Green, Assert.IsType<Color>(Read(color)));
        Assert.Equal(3, Assert.IsType<Retries>(Read(retries)).Count);
    }

    [Fact]
    public void Fingerprint_of_such_an_instance_matches_that_of_version_1_2_but_not_that_of_the_other_instance()
    {
        // Version 1.2.0 hashes it like any object with those members.
        Assert.True(Of(Retries.Standard).Matches(Of(new Retries(3))));
        Assert.False(Of(Retries.Standard).Matches(Of(new Retries(4))));
        Assert.False(Of(Retries.Standard).Matches(Of(Retries.Default)));

        RequestFingerprint Of(Retries retries) => KeyFingerprint.Of(Sys.Serialization, new CommonTypeTests.Box<Retries>(retries));
    }

    [Fact]
    public void Renamed_instance_is_written_under_its_former_name_and_an_unknown_name_is_unreadable()
    {
        var bytes = Write(Plan.Gold, 4);

        Assert.Same(Plan.Gold, Read(Replace(bytes, "\"Premium\"", "\"Gold\"")));
        var unknown = Assert.Throws<JsonSerializationException>(() => Read(Replace(bytes, "\"Premium\"", "\"Iron\"")));
        Assert.Contains("[FormerName(\"Iron\")]", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Instance_is_recognized_in_data_from_before_a_member_was_added() =>
        Assert.Same(Size.Large, Read(Replace(Write(Size.Large, 4), ",\"Note\":\"heavy\"", "")));

    [Fact]
    public void Instance_is_recognized_in_data_from_before_a_parameter_was_added_but_not_with_a_stored_null()
    {
        var bytes = Write(Tier.Pro, 4);

        Assert.Same(Tier.Pro, Read(Replace(bytes, ",\"Label\":\"Pro\",\"Seats\":5", "")));
        Assert.Null(Assert.IsType<Tier>(Read(Replace(bytes, "\"Label\":\"Pro\"", "\"Label\":null"))).Label);
    }

    [Fact]
    public void Copy_of_a_state_does_not_share_a_static_default_with_mutable_parts()
    {
        var copy = ((List<Rights>)StateCopy.Of(new List<Rights> { Rights.None })!)[0];

        Assert.NotSame(Rights.None.Granted, copy.Granted);
    }

    [Fact]
    public void Tree_of_a_class_with_static_instances_keeps_its_references_to_parents()
    {
        var root = new Category { Children = [] };
        root.Children.Add(new Category { Parent = root });

        var read = Load<Category>(Save(root, 4));

        Assert.Same(read, Assert.Single(read.Children!).Parent);
    }

    [Fact]
    public void Copies_that_an_earlier_version_has_stored_under_several_ids_are_read_as_the_instance()
    {
        object[] copies;
        using (PayloadSession.Enter(RulesFor.AtLevel(7)))
            copies = [Read(Write(Closed.Instance, 4))!, Read(Write(Closed.Instance, 4))!];

        var state = Load<Places>(Save(new Places(copies[1], [.. copies], []), 4));

        Assert.All(state.Items.Add(state.Any), read => Assert.Same(Closed.Instance, read));
    }

    [Fact]
    public void Value_that_differs_from_every_instance_keeps_its_members() => Assert.All(
        [Size.Of(2, 9.50m, null), Size.Of(2, 9.5m, "heavy"), Size.Of(3, 1m, "odd")],
        size => Assert.Equal($"{size}", $"{Read(Write(size, 4))}"));

    [Fact]
    public void Object_that_only_equals_a_static_field_stays_separate() => Assert.All(
        new (object Value, object Static)[]
        {
            (Money.Of(0), Money.Zero), (new Token(), Token.None), (Counter.Create(), Counter.Zero), (Counter.Zero, Counter.Zero),
            (Cart.Create(), Cart.Empty),
        },
        pair => Assert.NotSame(pair.Static, Read(Write(pair.Value, 4))));

    [Fact]
    public void Copy_of_a_state_shares_an_instance_with_private_setters() =>
        Assert.Same(Country.Norway, ((List<Country>)StateCopy.Of(new List<Country> { Country.Norway })!)[0]);

    public sealed record Places(object Any, ImmutableList<object> Items, Dictionary<object, int> Counts);

    public sealed record Parcel(Closed Phase, Size Size);

    public sealed class Closed : IPhase
    {
        public static readonly Closed Instance = new();

        private Closed()
        {
        }
    }

    public sealed record Rights(HashSet<int> Granted)
    {
        public static readonly Rights None = new([]);
        public static readonly Rights Admin = new([99]);
    }

    public sealed class Category
    {
        public static readonly Category None = new() { Name = "none" };
        public static readonly Category Other = new() { Name = "other" };

        public string Name { get; init; } = "";

        public Category? Parent { get; init; }

        public List<Category>? Children { get; init; }
    }

    public sealed class Archived
    {
        public static readonly Archived Instance = new();

        private Archived()
        {
        }

        public ImmutableList<string> Actions { get; } = ["reopen"];
    }

    public sealed class Tier(ImmutableArray<string> features, string? label, int seats)
    {
        public static readonly Tier Free = new([], null, 1);
        public static readonly Tier Pro = new(["sso"], "Pro", 5);

        public ImmutableArray<string> Features { get; } = features;

        public string? Label { get; } = label;

        public int Seats { get; } = seats;
    }

    public sealed class Idle
    {
        private static readonly Lazy<Idle> Only = new(static () => new Idle());

        private Idle()
        {
        }

        public static Idle Default => Only.Value;
    }

    public sealed class Paused
    {
        private Paused()
        {
        }

        public static Paused Instance => field ??= new Paused();
    }

    public sealed class Size
    {
        public static readonly Size Small = Of(1, 2.00m, null);
        public static readonly Size Large = Of(2, 9.50m, "heavy");

        private Size()
        {
        }

        public int Id { get; private init; }

        public decimal Fee { get; private init; }

        public string? Note { get; private init; } = "none";

        public static Size Of(int id, decimal fee, string? note) => new() { Id = id, Fee = fee, Note = note };

        public override string ToString() => $"{Id} {Fee} {Note}";
    }

    public sealed class Country(string code, Size parcels)
    {
        public static Country Norway { get; } = new("NO", Size.Large);

        public static Country Malta { get; } = new("MT", Size.Small);

        public string Code { get; private set; } = code;

        public Size Parcels { get; private set; } = parcels;
    }

    public sealed class Color
    {
        public static readonly Color Red = new();
        public static readonly Color Green = new();

        private Color()
        {
        }
    }

    public sealed class Retries(int count)
    {
        public static readonly Retries Default = new(3);
        public static readonly Retries Standard = new(3);

        public int Count { get; } = count;
    }

    public sealed class Plan
    {
        public static readonly Plan Basic = new([1]);

        [FormerName("Premium")]
        public static readonly Plan Gold = new([1, 2]);

        private Plan(List<int> zones) => Zones = zones;

        public List<int> Zones { get; }
    }

    public sealed class Money
    {
        public static readonly Money Zero = Of(0);

        private Money()
        {
        }

        public long Cents { get; private init; }

        public static Money Of(long cents) => new() { Cents = cents };
    }

    public sealed class Token
    {
        public static readonly Token None = new();
    }

    public sealed class Counter
    {
        public static readonly Counter Zero = new();
        public static readonly Counter One = new() { Count = 1 };

        private Counter()
        {
        }

        public int Count { get; private set; }

        public static Counter Create() => new();

        public void Increment() => Count++;
    }

    public sealed class Cart
    {
        public static readonly Cart Empty = new();
        public static readonly Cart Sample = new() { Items = { 1 } };

        private Cart()
        {
        }

        public List<int> Items { get; } = [];

        public static Cart Create() => new();
    }
}
