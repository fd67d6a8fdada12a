using System.Globalization;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Selects the seeds to run. The environment variables of the plugin's own simulation override the default.</summary>
internal static class Seeds
{
    /// <summary>
    /// Returns <paramref name="count"/> seeds starting at 1. <c>SMR_SEED</c> selects a single seed; <c>SMR_PLUGIN_SEEDS</c> and
    /// <c>SMR_PLUGIN_FROM</c> set the count and the first seed.
    /// </summary>
    public static TheoryData<ulong> Of(int count)
    {
        if (Number("SMR_SEED") is { } one)
            return [one];
        var from = Number("SMR_PLUGIN_FROM") ?? 1;
        return [.. Enumerable.Range(0, (int)(Number("SMR_PLUGIN_SEEDS") ?? (ulong)count)).Select(seed => from + (ulong)seed)];
    }

    private static ulong? Number(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? ulong.Parse(text, CultureInfo.InvariantCulture) : null;
}
