using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.Runtime.Names;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Akka.Smr.Cli.Output;

/// <summary>Prints results as tables or as JSON. Errors, warnings and progress go to the error stream.</summary>
internal sealed class Printer(Terminal terminal, bool isJson)
{
    // Output for a file or a pipe is not wrapped, so that each row stays on one line.
    private const int UnwrappedWidth = 10_000;

    private static readonly JsonSerializerOptions OneLine = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    private static readonly JsonSerializerOptions Indented = new(OneLine) { WriteIndented = true };

    public bool IsJson => isJson;

    private IAnsiConsole Screen => field ??= CreateConsole(terminal.Out, terminal.IsScreen);

    /// <summary>Replaces control characters, because ids and events come from users and could contain commands for the terminal.</summary>
    public static string Printable(string text) => Identifiers.OnOneLine(text);

    public static string Compact(object? value) => JsonSerializer.Serialize(value, OneLine);

    /// <summary>Formats a number of bytes with a binary unit.</summary>
    public static string Size(long bytes) => bytes switch
    {
        < 1 << 10 => $"{bytes} B",
        < 1 << 20 => $"{bytes / (double)(1 << 10):0.#} KiB",
        < 1 << 30 => $"{bytes / (double)(1 << 20):0.#} MiB",
        _ => $"{bytes / (double)(1 << 30):0.#} GiB",
    };

    /// <summary>Prints a command's result: the document with <c>--json</c>, and otherwise whatever the callback prints.</summary>
    public void Result(object document, Action forPeople)
    {
        if (isJson)
            Json(document);
        else
            forPeople();
    }

    /// <summary>Prints the result of a change.</summary>
    public void Done(string message) => Result(new { Done = true, Detail = message }, () => Line(message));

    public void Json(object? document) => terminal.Out.WriteLine(JsonSerializer.Serialize(document, Indented));

    public void Line(string text) => terminal.Out.WriteLine(Printable(text));

    public void Note(string text) => terminal.Error.WriteLine(Printable(text));

    public void Warn(string text) => Note($"Warning: {text}");

    /// <summary>Prints a table. A cell is a <see cref="Cell"/>, a value, or null for none.</summary>
    public void Table(string[] headers, IEnumerable<object?[]> rows)
    {
        var table = new Table().Border(terminal.IsScreen ? TableBorder.Rounded : TableBorder.None);
        foreach (var header in headers)
            table.AddColumn(new TableColumn(new Text(header, new Style(decoration: Decoration.Bold))));
        foreach (var row in rows)
            table.AddRow(row.Select(Render));
        Screen.Write(table);
    }

    /// <summary>Runs work that reports the completed and the total amount. On a terminal, a progress bar shows them.</summary>
    /// <param name="activity">Names the work.</param>
    /// <param name="work">The work. It reports a total of zero while that is unknown.</param>
    /// <param name="isBytes">True if the amounts are bytes.</param>
    public async Task<T> WithProgress<T>(string activity, Func<Action<long, long>, Task<T>> work, bool isBytes = false)
    {
        if (!terminal.IsInteractive)
            return await work(static (_, _) => { });
        var progress = CreateConsole(terminal.Error, isScreen: true).Progress().AutoClear(true)
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new AmountColumn(isBytes), new ElapsedTimeColumn());
        return await progress.StartAsync(context =>
        {
            var bar = context.AddTask(Markup.Escape(Printable(activity)), maxValue: long.MaxValue).IsIndeterminate();
            return work((done, total) =>
            {
                bar.IsIndeterminate = total == 0;
                bar.MaxValue = total == 0 ? long.MaxValue : total;
                bar.Value = done;
            });
        });
    }

    /// <summary>Prints a failure and returns its exit code.</summary>
    public ExitCode Report(CommandException failure)
    {
        Note($"Error: {failure.Message}");
        if (isJson)
            terminal.Out.WriteLine(Compact(new { Error = failure.Code, Detail = failure.Message }));
        return failure.Code;
    }

    private static Text Render(object? value) => value switch
    {
        Cell cell => new Text(Printable(cell.Text), new Style(cell.Color)),
        null or "" => new Text("-"),
        DateTimeOffset time => new Text(time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture)),
        IEnumerable<string> names => Render(string.Join(", ", names)),
        _ => new Text(Printable(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "")),
    };

    private static IAnsiConsole CreateConsole(TextWriter writer, bool isScreen)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = isScreen ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isScreen ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = isScreen ? InteractionSupport.Yes : InteractionSupport.No,

            // The enrichers turn colors on in build servers, even for a pipe.
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        });
        if (!isScreen)
            console.Profile.Width = UnwrappedWidth;
        return console;
    }

    private sealed class AmountColumn(bool isBytes) : ProgressColumn
    {
        public override IRenderable Render(
            RenderOptions options, ProgressTask task, TimeSpan deltaTime) =>
            new Text($"{(isBytes ? Size((long)task.Value) : "")} {(task.IsIndeterminate ? "" : $"{task.Percentage:0}%")}".Trim());
    }
}
