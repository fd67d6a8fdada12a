using System.Globalization;

namespace Akka.Smr.TestSupport;

/// <summary>
/// Chooses the seeds of a randomized test. <c>SMR_SOAK=1</c> selects the wide ranges. <c>SMR_SEEDS</c> sets the number of seeds, and
/// <c>SMR_SEED</c> the first one, which is otherwise the only one.
/// </summary>
public static class Soak
{
    /// <summary>True in a soak run.</summary>
    public static bool IsOn => Environment.GetEnvironmentVariable("SMR_SOAK") == "1";

    /// <summary>The first seed.</summary>
    public static ulong First => (ulong)(Number("SMR_SEED") ?? 1);

    /// <summary>The number of seeds that the environment asks for; null if it leaves that to the test.</summary>
    public static int? Chosen => Number("SMR_SEEDS") ?? (Number("SMR_SEED") is null ? null : 1);

    /// <summary>Returns the seeds for this run.</summary>
    public static List<ulong> Range(int regular, int soak) =>
        [.. Enumerable.Range(0, Chosen ?? Seeds(regular, soak)).Select(static offset => First + (ulong)offset)];

    /// <summary>Returns the number of seeds for this run.</summary>
    public static int Seeds(int regular, int soak) => IsOn ? soak : regular;

    /// <summary>Returns the number in an environment variable, or null if the variable is not set.</summary>
    public static int? Number(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
