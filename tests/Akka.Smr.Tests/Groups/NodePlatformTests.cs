using System.Globalization;
using Akka.Smr.Runtime.Platforms;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests what a node finds out about its own process.</summary>
public sealed class NodePlatformTests
{
    /// <summary>The test runner turns the invariant mode off for its run with ICU, which would otherwise prove nothing.</summary>
    [Fact]
    public void Icu_is_reported_as_missing_unless_the_run_asks_for_it()
    {
        var isAsked = Environment.GetEnvironmentVariable("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT") is "0" or "false";

        Assert.Equal(!isAsked, NodePlatform.OfProcess.Missing.HasFlag(PlatformData.Icu));
        Assert.Equal(isAsked, CultureInfo.InvariantCulture.CompareInfo.Compare("alice", "Bob") < 0);
        Assert.Equal(isAsked, Record.Exception(static () => CultureInfo.GetCultureInfo("de-DE")) is null);
    }

    [Fact]
    public void Time_zones_are_reported_as_missing_only_if_there_are_none() =>
        Assert.Equal(TimeZoneInfo.GetSystemTimeZones().Count <= 1, NodePlatform.OfProcess.Missing.HasFlag(PlatformData.TimeZones));

    [Fact]
    public void Program_whose_unreferenced_code_or_IL_was_removed_is_refused_with_the_remedy()
    {
        PublishingCheck.Run();

        Assert.All([null, typeof(IDisposable).GetMethod(nameof(IDisposable.Dispose))], static method => Assert.Matches(
            "PublishAot=false.*TrimMode to partial",
            Assert.Throws<PlatformNotSupportedException>(() => PublishingCheck.Run(method)).Message));
    }
}
