using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>
/// Runs inside an unedited program, and executes the lines of its standard input. Over HTTP, the load would cost more than the product,
/// and the heap could not be measured.
/// </summary>
internal sealed class AgingAgent : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public const string CaseVariable = "AGING_CASE", ReplyPrefix = "aging-reply ";

    private const int Callers = 256;

    // The server builds a second host for its etcd API.
    private bool _hasHost;

    public static void Attach() => DiagnosticListener.AllListeners.Subscribe(new AgingAgent());

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
            value.Subscribe(this);
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (_hasHost || value.Value is not IHost { Services: var host })
            return;
        _hasHost = true;
        host.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => new Thread(() => Serve(host)).Start());
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>An exception ends the process, which the benchmark reports.</summary>
    private static void Serve(IServiceProvider host)
    {
        var load = AgingCase.All.Single(static one => one.Name == Environment.GetEnvironmentVariable(CaseVariable)).Create(host);
        while (Console.ReadLine()?.Split('\t') is { } words)
        {
            Execute(words, load, host).GetAwaiter().GetResult();
            load.CheckReaders();
            Console.WriteLine(ReplyPrefix + JsonSerializer.Serialize(AgingCounters.Read(collects: words is ["collect"])));
        }

        Environment.Exit(0);
    }

    private static Task Execute(string[] words, AgingLoad load, IServiceProvider host) => words switch
    {
        ["plain" or "keyed", var from, var to] => ForEach(from, to, number => load.Operate(number, hasKey: words[0] == "keyed")),
        ["readers", var count] => ForEach("0", count, load.StartReader),
        ["backup", var file] => Smr.Get(host.GetRequiredService<ActorSystem>()).Backup(file),
        ["add", var name, var address] => AgingLoad.Retry(() => load.AddMember(name, address)),
        ["await", var name] => AgingLoad.Retry(() => load.AwaitMember(name)),
        ["count" or "collect"] => Task.CompletedTask,
        _ => throw new ArgumentException($"The request {words[0]} is unknown."),
    };

    private static Task ForEach(string from, string to, Func<int, Task> call) => Parallel.ForAsync(
        int.Parse(from, CultureInfo.InvariantCulture), int.Parse(to, CultureInfo.InvariantCulture),
        new ParallelOptions { MaxDegreeOfParallelism = Callers }, (number, _) => new ValueTask(AgingLoad.Retry(() => call(number))));
}
