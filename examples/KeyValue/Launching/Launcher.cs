using System.Runtime.InteropServices;
using System.Text.Json;
using KeyValue.Hosting;
using KeyValue.Http;

namespace KeyValue.Launching;

/// <summary>Runs three nodes on this machine and displays their status until it is stopped.</summary>
internal static class Launcher
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static async Task<int> Run(LaunchOptions options)
    {
        var layout = Layout.Of(options.Data);
        var nodes = layout.Nodes.Select(endpoints => new LaunchedNode(endpoints, layout.Peers, options)).ToArray();
        using var stop = new CancellationTokenSource();
        using var terminate = StopOn(PosixSignal.SIGTERM, stop);
        using var interrupt = StopOn(PosixSignal.SIGINT, stop);
        PrintInstructions(options, layout);
        try
        {
            foreach (var node in nodes)
                node.Start();
            await Watch(nodes, stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Console.WriteLine("Stopping. Run the program again to resume with the same data.");
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.Stop())).ConfigureAwait(false);
            foreach (var node in nodes)
                node.Dispose();
        }

        // Return the exit code of the first node that failed permanently. Nodes that shut down on request do not affect it.
        return nodes.Select(node => node.FatalExitCode).FirstOrDefault(code => code is not null) ?? ExitCode.Success;
    }

    private static PosixSignalRegistration StopOn(PosixSignal signal, CancellationTokenSource stop) =>
        PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        stop.Cancel();
    });

    private static void PrintInstructions(LaunchOptions options, Layout layout)
    {
        var url = layout.Nodes[0].Url;
        Console.WriteLine($$"""
            Three nodes of one store. Their data and logs are in {{options.Data}}

            Send requests to any of them, from a browser or another shell:
              {{string.Join("  ", layout.Nodes.Select(node => node.Url))}}

              curl {{url}}/v1/cmd -d '{"op":"put","key":"greeting","value":"hello"}'
              curl {{url}}/v1/kv/greeting
              curl {{url}}/v1/status

            Kill the leader's process (kill -9) to watch a failover. Ctrl-C stops all nodes; the next run resumes with the same data.

            """);
    }

    private static async Task Watch(LaunchedNode[] nodes, CancellationToken stop)
    {
        using var http = new HttpClient { Timeout = Interval };
        using var timer = new PeriodicTimer(Interval);
        var view = new View();
        do
        {
            foreach (var node in nodes)
                node.Poll();
            var status = await Task.WhenAll(nodes.Select(node => GetStatus(http, node, stop))).ConfigureAwait(false);
            view.Draw(nodes.Zip(status).ToArray());
        }
        while (!nodes.All(node => node.HasFailedPermanently) && await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
    }

    private static async Task<NodeStatus?> GetStatus(HttpClient http, LaunchedNode node, CancellationToken stop)
    {
        if (node.ProcessId is null)
            return null;
        try
        {
            return await http.GetFromJsonAsync(node.Endpoints.Url + "/v1/status", AnswerJson.Default.NodeStatus, stop)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException
            || (failure is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return null;
        }
    }
}
