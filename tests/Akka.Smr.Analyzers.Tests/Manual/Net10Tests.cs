using System.Globalization;
using Akka.Smr.Analyzers.Tests.Support;
using Xunit;

namespace Akka.Smr.Analyzers.Tests.Manual;

/// <summary>Tests the manual's conversions against results that were recorded on .NET 10.</summary>
public sealed class Net10Tests
{
    private static readonly string Source = Read("tests/Akka.Smr.Analyzers.Tests/Manual/Net10.cs").Split("Manual;\n\n")[1];

    [Theory]
    [InlineData(2.675, 15, "2.675")]
    [InlineData(-98.34916666666666, 15, "-98.3491666666666")]
    [InlineData(0.9999999999999999, 15, "1.0")]
    [InlineData(1.2345678901234567e25, 15, "12345678901234600000000000")]
    [InlineData(1e-30, 15, "0")]
    [InlineData(14.1f, 7, "14.1")]
    public void Conversion_to_decimal_has_the_digits_and_scale_of_dotnet_10(double value, int digits, string recorded) =>
        Assert.Equal(recorded, Net10.ToDecimal(value, digits).ToString(CultureInfo.InvariantCulture));

    [Fact]
    public void Conversion_to_double_rounds_twice_as_dotnet_10_does() =>
        Assert.Equal(109.5025000172191, Net10.ToDouble(109.5025000172191142m));

    [Fact]
    public void Manual_shows_this_code() =>
        Assert.Contains($"```csharp\n{Source}```", Read("docs/operations/platforms.md"), StringComparison.Ordinal);

    [Fact]
    public Task Handler_that_uses_the_conversions_passes_the_analyzer() => new UserProject(("Till.cs", $$"""
        using System.Globalization;
        {{Source}}
        class Till : Akka.Smr.StateMachines.StateMachineActor
        {
            public Till() => Command<TimeSpan>(span => Net10.ToDouble(Net10.ToDecimal(span.TotalHours)));
        }
        """)).AssertExpectedDiagnostics();

    private static string Read(string path) => File.ReadAllText(Repository.PathOf(path)).ReplaceLineEndings("\n");
}
