using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>
/// A copy of a state machine in a process of its own, which has other hash codes of strings and, if asked for, another time zone. This
/// assembly is what it runs, among the assemblies of the program that runs here: nothing is asked of that one.
/// </summary>
internal sealed class OtherProcess : IDisposable
{
    private static readonly TimeSpan FarEast = TimeSpan.FromHours(8);

    private readonly Process _process;
    private readonly StringBuilder _complaints = new();

    private OtherProcess(Process process)
    {
        _process = process;
        process.ErrorDataReceived += (_, line) => _complaints.AppendLine(line.Data);
        process.BeginErrorReadLine();
    }

    /// <summary>Starts one, and gives it the commands.</summary>
    public static OtherProcess Start(CopySpec order, bool inOtherZone)
    {
        var (settings, dependencies) = Program();
        var start = new ProcessStartInfo(
            Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet"),
            ["exec", "--runtimeconfig", settings, "--depsfile", dependencies, typeof(OtherProcess).Assembly.Location])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (inOtherZone)
            start.Environment["TZ"] = TimeZoneInfo.Local.BaseUtcOffset < FarEast ? "Pacific/Kiritimati" : "Pacific/Pago_Pago";

        // What a test run has hooked into its own process has no business in this one.
        start.Environment.Remove("DOTNET_STARTUP_HOOKS");
        var started = new OtherProcess(Process.Start(start)!);
        using (var input = new BinaryWriter(started._process.StandardInput.BaseStream))
            order.Write(input);
        return started;
    }

    /// <summary>What the copy there comes to.</summary>
    /// <exception cref="InvalidOperationException">It ended before its time.</exception>
    public IEnumerable<Step> Steps()
    {
        using var output = new BinaryReader(_process.StandardOutput.BaseStream, Encoding.UTF8);
        while (Next(output) is { } step)
            yield return step;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
    }

    private Step? Next(BinaryReader output)
    {
        try
        {
            return output.ReadBoolean() ? new Step(output.ReadString(), output.ReadString()) : null;
        }
        catch (EndOfStreamException)
        {
            _process.WaitForExit();
            throw new InvalidOperationException($"The process for another copy of the state machine has ended with exit code {_process.ExitCode}:\n{_complaints}");
        }
    }

    /// <summary>What .NET was told of the program that runs here: its settings, and where its assemblies are.</summary>
    private static (string Settings, string Dependencies) Program()
    {
        var known = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries);
        foreach (var dependencies in known.Concat(Directory.EnumerateFiles(AppContext.BaseDirectory, "*.deps.json")))
        {
            var settings = Path.ChangeExtension(Path.ChangeExtension(dependencies, null), ".runtimeconfig.json");
            if (File.Exists(settings))
                return (settings, dependencies);
        }

        throw new InvalidOperationException(
            $"A DeterminismCheck starts another process with the program that runs here, and finds no *.runtimeconfig.json beside a *.deps.json in {AppContext.BaseDirectory}. Run it from a test project that was built, not published into a single file.");
    }
}
