using System.Text.RegularExpressions;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Corpus.FSharp;
using Akka.Smr.Corpus.Tests.Changes;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Util;
using MessagePack;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>
/// Tests how <see cref="StoredTypesCheck"/> sees F# unions and other serializers than JSON. A replacement in the file gives the earlier
/// release. A change without a remedy is safe.
/// </summary>
public sealed class StoredContractTests
{
    private const string TwoSteps = "in two steps";
    private const string Voucher = @"  \[subtype\] .*Voucher.*\n";

    private static readonly string KnownSetting =
        $"akka.actor.serialization-settings.hyperion.known-types-provider = \"{typeof(Known).TypeQualifiedName()}\"";

    private static readonly Config Bindings = ConfigurationFactory.ParseString($$"""
        akka.actor.serializers.hyperion = "{{typeof(HyperionSerializer).TypeQualifiedName()}}"
        akka.actor.serializers.pack = "{{typeof(PackSerializer).TypeQualifiedName()}}"
        akka.actor.serialization-bindings {
          "{{typeof(IHyperion).TypeQualifiedName()}}" = hyperion
          "{{typeof(IMessagePack).TypeQualifiedName()}}" = pack
        }
        """);

    public enum Term { Now, Later }

    [Union(0, typeof(Goods))]
    [Union(1, typeof(Work))]
    public interface IPosition;

    [Theory]
    [InlineData("  Draft: case\n", "", null)]
    [InlineData("Paid.amount", "Paid.sum", null)]
    [InlineData("amount: decimal", "amount: int", null)]
    [InlineData("  Draft:", "  Open:", "no longer has the case Open")]
    [InlineData("  Paid.shares.*\n", "", "stored by position")]
    [InlineData("(  Paid.amount.*\n)(.*\n)", "$2$1", "has stored (Paid.shares, Paid.amount)")]
    [InlineData("map<string, int>", "map<string, long>", "may not hold every stored value")]
    [InlineData("Some.value: string", "Some.value: int", "may not hold every stored value")]
    public void Change_of_a_union(string pattern, string earlier, string? remedy) => Check<Orders.Order>(pattern, earlier, remedy);

    [Fact]
    public void Union_that_is_a_payload_has_its_fields_checked() => Check<Orders.Change>("  Added.tags.*\n", "", "stored by position");

    [Theory]
    [InlineData("0 Sum", "0 Total", null)]
    [InlineData("  1 Fees.*\n", "", null)]
    [InlineData("  0 Sum", "  9 Fax: string\n$0", null)]
    [InlineData(@"\+Goods", "+Wares", null)]
    [InlineData("  Later: 1\n", "", null)]
    [InlineData("0 Sum(.*\n)  1 Fees", "0 Fees$1  1 Sum", "Put [Key(1)] on it")]
    [InlineData("  0 Sum", "  9 Note: string\n$0", "put [DroppedMember(\"Note\")]")]
    [InlineData("1 Fees", "1 Fax", "Give it a new key")]
    [InlineData("  1 Fees.*\n", "  [retired] 1 Fax\n", "has the key 1 of the dropped Fax")]
    [InlineData("\"Hours\" Hours", "\"Time\" Time", "put [Key(\"Time\")] on it")]
    [InlineData("Sum: long", "Sum: int", TwoSteps)]
    [InlineData("Later: 1", "Later: 2", "Declare it as Later = 2")]
    [InlineData("  1: .*\n", "", TwoSteps)]
    [InlineData("  0: (.*)\n  1: (.*)", "  0: $2\n  1: $1", "no longer has [Union(0, ")]
    public void Change_of_a_MessagePack_contract(string pattern, string earlier, string? remedy) =>
        Check<Invoice>(pattern, earlier, remedy);

    [Fact]
    public void Added_key_in_the_result_of_an_actor_needs_a_version() =>
        Check<int>("  1 Fees.*\n", "", "[StateMachineVersion]", results: [typeof(Invoice)]);

    [Fact]
    public void Added_key_in_a_command_is_reported_but_a_renamed_member_is_not()
    {
        CheckActor<Billing>("  1 Fees.*\n", "", "has the new member Fees. During the deployment");
        CheckActor<Billing>("0 Sum", "0 Total", remedy: null);
    }

    [Fact]
    public void Added_subtype_needs_two_steps_unless_the_leader_can_hold_it_back()
    {
        Check<SerializerChanges.Tendered>(Voucher, "", remedy: null);
        Check<SerializerChanges.Tendered>(Voucher, "", TwoSteps, KnownSetting);
        Check<WithoutContract>(Voucher, "", TwoSteps);
    }

    [Fact]
    public void Key_of_a_dropped_member_stays_in_the_file_also_after_its_type_is_renamed()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Stored.types");
        StoredTypesCheck.Of<Keeping<Invoice>>(file, config: Bindings);
        File.WriteAllText(file, File.ReadAllText(file).Replace("  0 Sum", "  9 Fax: string\n  0 Sum", StringComparison.Ordinal)
            .Replace("  0 Term", "  [retired] 7 Colour\n  0 Term", StringComparison.Ordinal)
            .Replace("+Goods", "+Wares", StringComparison.Ordinal));

        StoredTypesCheck.Of<Keeping<Invoice>>(file, config: Bindings);
        StoredTypesCheck.Of<Keeping<Invoice>>(file, config: Bindings);

        Assert.Equal(
            ["  [retired] 7 Colour", "  [retired] 9 Fax"],
            File.ReadLines(file).Where(static line => line.Contains("[retired]", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("(known .*\n)(known .*\n)", "$2$1", "known type number 0 was")]
    [InlineData("known .*Invoice\n", "", "known type number 1 was absent")]
    [InlineData("known .*\n", "", "known type number 0 was absent")]
    [InlineData("known .*Invoice\n", "$0known Gone\n", "was Gone, and is now absent")]
    public void Change_of_the_known_types_of_Hyperion(string pattern, string earlier, string remedy) =>
        Check<SerializerChanges.Tendered>(pattern, earlier, remedy, KnownSetting);

    private static void Check<TState>(string pattern, string earlier, string? remedy, string settings = "", Type[]? results = null) =>
        CheckActor<Keeping<TState>>(pattern, earlier, remedy, settings, results);

    private static void CheckActor<TActor>(string pattern, string earlier, string? remedy, string settings = "", Type[]? results = null)
        where TActor : StateMachineActor
    {
        using var folder = new TemporaryFolder();
        var (file, config) = (Path.Combine(folder.Path, "Stored.types"), ConfigurationFactory.ParseString(settings).WithFallback(Bindings));
        StoredTypesCheck.Of<TActor>(file, results, config);
        var text = File.ReadAllText(file);
        Assert.True(Regex.IsMatch(text, pattern), text);
        File.WriteAllText(file, Regex.Replace(text, pattern, earlier));

        var failure = Record.Exception(() => StoredTypesCheck.Of<TActor>(file, results, config))?.Message;

        Assert.True(remedy is null ? failure is null : failure?.Contains(remedy, StringComparison.Ordinal), failure ?? "It has passed.");
    }

    [MessagePackObject]
    [DroppedMember("Fax")]
    public sealed record Invoice([property: Key(0)] long Sum, [property: Key(1)] long Fees, [property: Key(2)] List<IPosition> Positions)
        : IMessagePack;

    [MessagePackObject]
    public sealed record Goods([property: Key(0)] Term Term) : IPosition;

    [MessagePackObject(keyAsPropertyName: true)]
    public sealed record Work(int Hours) : IPosition;

    public sealed record WithoutContract(List<SerializerChanges.Tender> Tenders) : IMessagePack;

    public sealed class Known : IKnownTypesProvider
    {
        public IEnumerable<Type> GetKnownTypes() => [typeof(SerializerChanges.VoucherNewBuild), typeof(Invoice)];
    }

    public sealed class Billing : StateMachineActor
    {
        public Billing()
        {
            Command<Invoice>(static invoice => invoice.Sum);
            Snapshot(static () => 0, static _ => { });
        }
    }

    public sealed class Keeping<T> : StateMachineActor
    {
        public Keeping() => Snapshot(static () => default(T), static _ => { });
    }
}
