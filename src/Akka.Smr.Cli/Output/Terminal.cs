namespace Akka.Smr.Cli.Output;

/// <summary>The streams and environment variables of a run.</summary>
/// <param name="In">Supplies the answers to prompts.</param>
/// <param name="Out">Receives results.</param>
/// <param name="Error">Receives errors, warnings, prompts and progress.</param>
/// <param name="Variable">Reads an environment variable.</param>
internal sealed record Terminal(TextReader In, TextWriter Out, TextWriter Error, Func<string, string?> Variable)
{
    /// <summary>True if a person can answer prompts and see progress bars.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>True if results go to a screen, and not to a file or a pipe.</summary>
    public bool IsScreen { get; init; }

    public static Terminal OfProcess() => new(Console.In, Console.Out, Console.Error, Environment.GetEnvironmentVariable)
    {
        IsInteractive = !Console.IsInputRedirected && !Console.IsErrorRedirected,
        IsScreen = !Console.IsOutputRedirected,
    };
}
