using Xunit;

namespace Akka.Smr.TestSupport;

/// <summary>A test that runs only with <c>SMR_SOAK=1</c>.</summary>
public sealed class SoakFactAttribute : FactAttribute
{
    /// <summary>Skips the test unless this is a soak run on a suitable system.</summary>
    /// <param name="cost">The sentence that says why the test is too slow for other runs.</param>
    /// <param name="needsUnix">True to skip the test on Windows.</param>
    public SoakFactAttribute(string cost, bool needsUnix = false) =>
        Skip = needsUnix && OperatingSystem.IsWindows() ? "It needs Unix." : Soak.IsOn ? null : $"{cost} Set SMR_SOAK=1.";
}
