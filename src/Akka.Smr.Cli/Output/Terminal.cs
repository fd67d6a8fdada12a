using System.Text;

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

    /// <summary>Returns the standard streams. Files and pipes carry UTF-8, whatever the code page or the locale is.</summary>
    public static Terminal OfProcess()
    {
        // The server's loggers write to the console too.
        if (Console.IsOutputRedirected)
            Console.SetOut(Utf8Writer(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected)
            Console.SetError(Utf8Writer(Console.OpenStandardError()));

        // The reader follows a byte order mark, such as that of UTF-16 in a file from Windows PowerShell.
        var input = Console.IsInputRedirected ? TextReader.Synchronized(new StreamReader(Console.OpenStandardInput())) : Console.In;
        return new(input, Console.Out, Console.Error, Environment.GetEnvironmentVariable)
        {
            IsInteractive = !Console.IsInputRedirected && !Console.IsErrorRedirected,
            IsScreen = !Console.IsOutputRedirected,
        };
    }

    private static StreamWriter Utf8Writer(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };
}
