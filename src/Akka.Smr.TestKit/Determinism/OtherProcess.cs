using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Akka.Shared;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>
/// A copy of a state machine in a child process, which has different string hash codes and optionally a different time zone. The child runs
/// this assembly with the dependencies of the current program, so that program needs no entry point for it.
/// </summary>
internal sealed class OtherProcess : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _standardError = new();

    private OtherProcess(Process process)
    {
        _process = process;
        process.ErrorDataReceived += (_, line) => _standardError.AppendLine(line.Data);
        process.BeginErrorReadLine();
    }

    /// <summary>Starts the process and sends it the commands.</summary>
    public static OtherProcess Start(CopySpec spec, bool inOtherZone)
    {
        var (settings, dependencies) = FindRuntimeFiles();
        var start = new ProcessStartInfo(
            Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet"),
            ["exec", "--runtimeconfig", settings, "--depsfile", dependencies, typeof(OtherProcess).Assembly.Location])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (inOtherZone)
            OtherZone.Request(start);

        // The test runner's startup hooks must not run in the child process.
        start.Environment.Remove("DOTNET_STARTUP_HOOKS");
        var started = new OtherProcess(Process.Start(start)!);
        using (var input = new BinaryWriter(started._process.StandardInput.BaseStream))
            spec.Write(input);
        return started;
    }

    /// <summary>Reads the results of the copy in the child process.</summary>
    /// <exception cref="InvalidOperationException">The process exited prematurely.</exception>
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
            throw new InvalidOperationException(
                $"The child process that runs a copy of the state machine exited prematurely with exit code "
                + $"{_process.ExitCode}:\n{_standardError}");
        }
    }

    /// <summary>Finds the runtime configuration file and the dependency file of the current program.</summary>
    private static (string Settings, string Dependencies) FindRuntimeFiles()
    {
        var known = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries);
        foreach (var dependencies in known.Concat(Directory.EnumerateFiles(AppContext.BaseDirectory, "*.deps.json")))
        {
            var settings = Path.ChangeExtension(Path.ChangeExtension(dependencies, null), ".runtimeconfig.json");
            if (Paths.IsFile(settings))
                return (settings, dependencies);
        }

        throw new InvalidOperationException(
            $"DeterminismCheck cannot start its child process: there is no *.runtimeconfig.json next to a *.deps.json in "
            + $"{AppContext.BaseDirectory}. Run it from a test project that was built, not published into a single file.");
    }
}
