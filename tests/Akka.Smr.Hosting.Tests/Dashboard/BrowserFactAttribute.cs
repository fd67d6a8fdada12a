using System.Diagnostics;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>
/// A test in a real browser: Chromium, which SMR_CHROMIUM or PATH leads to. Without one the test is skipped, and says so; all that needs no
/// browser is tested without.
/// </summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    private static readonly string[] Names = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome.exe", "msedge.exe"];

    public BrowserFactAttribute()
    {
        if (Browser is null)
            Skip = "No browser is installed here: install chromium, or name its file in SMR_CHROMIUM.";
    }

    /// <summary>Its file; null if there is none.</summary>
    public static string? Browser { get; } = Environment.GetEnvironmentVariable("SMR_CHROMIUM") is { Length: > 0 } named
        ? named
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(static folder => Names.Select(name => Path.Combine(folder, name)))
            .FirstOrDefault(static file => File.Exists(file) && Answers(file));

    /// <summary>Some distributions have a file of that name that only says where to find a browser. On Windows there is none, and asking would open a window.</summary>
    private static bool Answers(string file)
    {
        if (OperatingSystem.IsWindows())
            return true;
        using var process = Process.Start(new ProcessStartInfo(file, "--version") { RedirectStandardOutput = true, RedirectStandardError = true })!;
        if (process.WaitForExit(TimeSpan.FromMinutes(1)))
            return process.ExitCode == 0;
        process.Kill();
        return false;
    }
}
