using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>One run of a command: its parameters, its output and its connection to a node.</summary>
internal sealed class Invocation(ParseResult parsed, GlobalOptions options, Terminal terminal, CancellationToken cancellationToken)
    : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private NodeApi? _api;

    public Printer Printer { get; } = new(terminal, parsed.GetValue(options.Json));

    public CancellationToken Cancellation => cancellationToken;

    /// <summary>The exit code of a command that completes, for one that reports findings.</summary>
    public ExitCode Result { get; set; }

    /// <summary>The API of the node that the command line names.</summary>
    public NodeApi Api => _api ??= Connect();

    /// <summary>The bearer token; null if none is given, and empty if its option, file or variable is empty.</summary>
    public string? Token =>
        (Get(options.Token) ?? (Get(options.TokenFile) is { } file ? File.ReadAllText(file) : Secret("SMR_TOKEN")))?.Trim();

    public TimeSpan Timeout => TimeSpan.FromSeconds(parsed.GetValue(options.Timeout));

    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    /// <summary>Returns an option's value, or else that of an environment variable; null if that is empty.</summary>
    public string? Get(Option<string?> option, string variable) => Get(option) ?? Variable(variable);

    /// <summary>Returns an environment variable; null if it is empty.</summary>
    public string? Variable(string name) => terminal.Variable(name) is { Length: > 0 } value ? value : null;

    /// <summary>Returns a variable that holds a secret; null only if it is not set, so that an empty secret opens nothing.</summary>
    public string? Secret(string name) => terminal.Variable(name)?.Trim();

    /// <summary>Returns the next line of the input; null at its end. It has its own thread, because it may wait for days.</summary>
    public Task<string?> ReadLine() => Task.Factory
        .StartNew(terminal.In.ReadLine, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        .WaitAsync(cancellationToken);

    /// <summary>Reads the lines of the input in the background, a bounded number ahead.</summary>
    public ChannelReader<string> ReadLines()
    {
        var lines = Channel.CreateBounded<string>(1024);
        _ = Task.Run(Copy).ContinueWith(copy => lines.Writer.Complete(copy.Exception?.InnerException), TaskScheduler.Default);
        return lines.Reader;

        async Task Copy()
        {
            while (await terminal.In.ReadLineAsync() is { } line)
                await lines.Writer.WriteAsync(line);
        }
    }

    /// <summary>Returns if <c>--yes</c> was given or the operator confirms at the prompt, and throws otherwise.</summary>
    /// <param name="consequence">Describes what the command is about to do.</param>
    public Task Confirm(string consequence) =>
        parsed.GetValue(options.Yes) ? Task.CompletedTask : Prompt(terminal.IsInteractive, consequence, "--yes");

    /// <summary>Returns if the operator confirms at the prompt a fact that <c>--yes</c> does not confirm, and throws otherwise.</summary>
    /// <param name="fact">States what must be true.</param>
    /// <param name="flag">The option that confirms it without a prompt.</param>
    public Task ConfirmFact(string fact, string flag) => Prompt(terminal.IsInteractive && !parsed.GetValue(options.Yes), fact, flag);

    /// <summary>Requests a change that reports its steps, prints them, and returns the last line, which has the result.</summary>
    /// <remarks>There is no progress bar, because it would overwrite the steps.</remarks>
    /// <param name="target">The owner of the route.</param>
    /// <param name="path">The route.</param>
    /// <param name="request">The body.</param>
    /// <param name="remedy">Advice for the case that the outcome is unknown.</param>
    public async Task<JsonNode> RunSteps(Target target, string path, object? request, string remedy)
    {
        try
        {
            await foreach (var line in await Api.PostForLines(target, path, request))
            {
                if (line["report"] is not null || line.Is("done"))
                    return line;
                if (line.Text("progress") is { } step)
                    Printer.Note(step);
            }
        }
        catch (CommandException failure) when (failure.Code == ExitCode.Unknown)
        {
            throw new CommandException(ExitCode.Unknown, $"{failure.Message} {remedy}");
        }

        throw new CommandException(ExitCode.Unknown, $"The node ended its response without a report. {remedy}");
    }

    /// <summary>
    /// Polls until a value satisfies a condition or <c>--timeout</c> elapses, and returns the last value. An unavailable node or group is
    /// polled again; if it is still unavailable at the end, that failure is thrown.
    /// </summary>
    /// <param name="read">Reads the value.</param>
    /// <param name="isComplete">The condition.</param>
    /// <param name="limit">Ends the polling before <c>--timeout</c>; null for no such limit.</param>
    public async Task<T> Poll<T>(Func<Task<T>> read, Func<T, bool> isComplete, TimeSpan? limit = null)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var isLast = Stopwatch.GetElapsedTime(started) >= (limit < Timeout ? limit : Timeout);
            try
            {
                var value = await read();
                if (isComplete(value) || isLast)
                    return value;
            }
            catch (CommandException failure) when (failure.Code is ExitCode.Unavailable or ExitCode.Unknown && !isLast)
            {
                // The node may be starting, or the group electing a leader.
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Waits, with a progress bar, until a change that has started is complete.</summary>
    /// <param name="activity">Names the change.</param>
    /// <param name="read">Reads the current state.</param>
    /// <param name="remaining">Returns the amount of work that is left in a state; zero if the change is complete.</param>
    /// <param name="remedy">Advice for the case that the change does not complete in time.</param>
    public Task<T> Await<T>(string activity, Func<Task<T>> read, Func<T, long> remaining, string remedy) =>
        Printer.WithProgress(activity, async report =>
        {
            var (total, left) = (0L, 0L);
            try
            {
                var last = await Poll(read, value =>
                {
                    left = remaining(value);
                    total = Math.Max(total, left);
                    report(total - left, total);
                    return left == 0;
                });
                if (left == 0)
                    return last;
            }
            catch (CommandException failure) when (failure.Code == ExitCode.Unavailable)
            {
                remedy = failure.Message;
            }

            throw new CommandException(ExitCode.Unknown, $"{activity} is not complete after {Timeout.TotalSeconds} s. {remedy}");
        });

    /// <summary>Creates a client for a public URL. It sends no token.</summary>
    public HttpClient CreateAnonymousClient() =>
        new(new SocketsHttpHandler { SslOptions = ReadTls(), AutomaticDecompression = DecompressionMethods.All }) { Timeout = Timeout };

    /// <summary>Makes the next request choose among the URLs again.</summary>
    public void Reconnect()
    {
        _api?.Dispose();
        _api = null;
    }

    public void Dispose() => _api?.Dispose();

    private async Task Prompt(bool mayAsk, string statement, string flag)
    {
        if (!mayAsk)
            throw new CommandException(ExitCode.NotConfirmed, $"{statement} Nothing was changed. To confirm, add {flag}.");
        await terminal.Error.WriteAsync($"{Printer.Printable(statement)}\nType yes to continue: ");
        if ((await ReadLine())?.Trim() != "yes")
            throw new CommandException(ExitCode.NotConfirmed, "Not confirmed. Nothing was changed.");
    }

    private NodeApi Connect()
    {
        var text = Get(options.Url) ?? terminal.Variable("SMR_URL");
        if (string.IsNullOrEmpty(text))
            throw new CommandException(
                ExitCode.Usage, "No node is given. Pass --url or set SMR_URL, for example to http://10.0.0.1:8080/smr.");
        var urls = new NodeUrls(text, Printer.Warn);
        var token = Token ?? "";
        if (token.AsSpan().ContainsAnyExceptInRange('!', '~'))
            throw new CommandException(ExitCode.Usage, "The token must consist of visible ASCII characters.");
        if (token.Length > 0 && urls.All.FirstOrDefault(static url => url is { Scheme: "http", IsLoopback: false }) is { } plain)
            Printer.Warn($"The token is sent to {plain.Host} without encryption. Use https unless you trust the network.");
        return new NodeApi(urls, token, ReadTls(), Timeout, cancellationToken);
    }

    private SslClientAuthenticationOptions ReadTls() =>
        ClientTls.Read(Get(options.CaFile, "SMR_CA_FILE"), Get(options.CertFile, "SMR_CERT_FILE"), Get(options.KeyFile, "SMR_KEY_FILE"));
}
