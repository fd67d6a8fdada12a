using Akka.Smr.TestSupport.Processes;

namespace Akka.Smr.Mutants;

/// <summary>Runs another program and waits for it to exit.</summary>
internal static class Command
{
    /// <summary>Runs a program. After the timeout, kills its process tree and returns no exit code.</summary>
    public static (int? ExitCode, string Output) Run(
        string program, IEnumerable<string> arguments, TimeSpan timeout, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessLauncher(program, arguments);
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;

        try
        {
            var result = start.Run(timeout).GetAwaiter().GetResult();
            return (result.ExitCode, result.Output);
        }
        catch (TimeoutException)
        {
            return (null, "");
        }
    }
}
