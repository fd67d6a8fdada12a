using System.Globalization;

namespace Akka.Smr;

/// <summary>Chooses how many seeds a randomized test runs. <c>SMR_SOAK=1</c> selects the wide ranges.</summary>
internal static class Soak
{
    /// <summary>Returns the number of seeds for this run.</summary>
    public static int Seeds(int regular, int soak) => Environment.GetEnvironmentVariable("SMR_SOAK") == "1" ? soak : regular;

    /// <summary>Returns the number in an environment variable, or null if the variable is not set.</summary>
    public static int? Number(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
