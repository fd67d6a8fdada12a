using System.Runtime.CompilerServices;
using Akka.Smr.Tests.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Docs;

/// <summary>Runs the example of former names in the serialization guide.</summary>
[Trait("Category", "Slow")]
public sealed class SerializationPageTests : ChangedTypesTest
{
    [Fact]
    public void Example_reads_the_state_of_the_previous_release() => Assert.Equal(
        new Account(700),
        Read([2, .. """{"$type":"Billing.Funds, Akka.Smr.Tests","Sum":"700","Nickname":"savings"}"""u8, (byte)'\n']));

    [Fact]
    [Trait("Category", "Quick")]
    public void Page_shows_the_compiled_example()
    {
        var code = File.ReadAllText(ThisFile());
        var page = File.ReadAllText(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../docs/guides/serialization.md"));
        Assert.Contains(code[code.LastIndexOf("// Was: ", StringComparison.Ordinal)..], page, StringComparison.Ordinal);
    }

    private static string ThisFile([CallerFilePath] string file = "") => file;
}

// Was: namespace Billing; record Funds(decimal Sum, string Nickname);
[FormerName("Billing.Funds")]
[DroppedMember("Nickname")]
public sealed record Account([FormerName("Sum")] decimal Balance);
