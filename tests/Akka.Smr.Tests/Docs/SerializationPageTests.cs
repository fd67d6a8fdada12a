using System.Runtime.CompilerServices;
using Akka.Smr.Tests.Serialization;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Docs;

/// <summary>Runs the examples of a private field and of former names in the serialization guide.</summary>
[Trait("Category", "Slow")]
public sealed class SerializationPageTests : ChangedTypesTest
{
    [Fact]
    public void Example_reads_the_state_of_the_previous_release() => Assert.Equal(
        new Account(700),
        Read([2, .. """{"$type":"Billing.Funds, Akka.Smr.Tests","Sum":"700","Nickname":"savings"}"""u8, (byte)'\n']));

    [Fact]
    public void Basket_keeps_its_marked_private_field_and_its_property_with_a_private_setter()
    {
        var basket = new Basket();
        basket.Add("tea", 3m);

        var read = Load<Basket>(Save(basket, format: 4));

        Assert.Equal("tea", Assert.Single(read.Items));
        Assert.Equal(3m, read.Total);
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Page_shows_the_compiled_example()
    {
        var code = File.ReadAllText(ThisFile());
        var page = File.ReadAllText(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../docs/guides/serialization.md"));
        var basket = code.LastIndexOf("public sealed class Basket", StringComparison.Ordinal);
        var account = code.LastIndexOf("// Was: ", StringComparison.Ordinal);
        Assert.Contains(code[basket..account].TrimEnd(), page, StringComparison.Ordinal);
        Assert.Contains(code[account..], page, StringComparison.Ordinal);
    }

    private static string ThisFile([CallerFilePath] string file = "") => file;
}

public sealed class Basket
{
    [JsonProperty] // From Newtonsoft.Json. Without it, the items would not be stored.
    private readonly List<string> _items = [];

    public IReadOnlyList<string> Items => _items;
    public decimal Total { get; private set; }

    public void Add(string item, decimal price)
    {
        _items.Add(item);
        Total += price;
    }
}

// Was: namespace Billing; record Funds(decimal Sum, string Nickname);
[FormerName("Billing.Funds")]
[DroppedMember("Nickname")]
public sealed record Account([FormerName("Sum")] decimal Balance);
