using Xunit;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>
/// A test that runs in Chromium, located through SMR_CHROMIUM or PATH. It is skipped with a reason if no browser is found. Other tests
/// cover everything that needs no browser.
/// </summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    private static readonly string[] Names =
        ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome", "msedge"];

    public BrowserFactAttribute()
    {
        if (Browser is null)
            Skip = "No browser is installed here: install chromium, or name its file in SMR_CHROMIUM.";
    }

    /// <summary>The path of the browser, or null if there is none.</summary>
    public static string? Browser { get; } = Environment.GetEnvironmentVariable("SMR_CHROMIUM") is { Length: > 0 } named
        ? named
        : Names.SelectMany(static name => Programs.FindAll(name)).FirstOrDefault(IsWorkingBrowser);

    /// <summary>
    /// Some distributions install a stub that only explains how to get a browser. Windows has no such stub, and the check would open a
    /// window there.
    /// </summary>
    private static bool IsWorkingBrowser(string file)
    {
        if (OperatingSystem.IsWindows())
            return true;
        try
        {
            return new ProcessLauncher(file, "--version").Run().GetAwaiter().GetResult().ExitCode == 0;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
