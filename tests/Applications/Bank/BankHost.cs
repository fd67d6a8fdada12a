using Akka.Actor;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Smr;
using Akka.Smr.Deployment;

namespace Bank;

/// <summary>A minimal host. It loads the given HOCON files, highest priority first, and contains no code for groups or signals.</summary>
internal static class BankHost
{
    private const int Blockers = 10_000;

    public static async Task Run(string[] files)
    {
        // On Linux, .NET delivers socket completions, including heartbeats, through its thread pool unless this is set before the first
        // socket is opened.
        Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

        var config = HoconFiles.Read(files).WithFallback(SmrDefaults.Config).WithFallback(SqlPersistence.DefaultConfiguration).WithFallback(
            LogPersistence.DefaultConfig);
        var system = ActorSystem.Create("bank", DurableSqlite.Setup(config));
        new Thread(BlockThreadPoolOnInput) { IsBackground = true }.Start();
        await system.WhenTerminated.ConfigureAwait(false);
    }

    /// <summary>
    /// Simulates thread pool starvation. After any line of input, every existing or new pool thread is blocked permanently.
    /// </summary>
    private static void BlockThreadPoolOnInput()
    {
        if (Console.In.ReadLine() is null)
            return;
        using var blocked = new SemaphoreSlim(0);
        for (var i = 0; i < Blockers; i++)
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                _ =>
                {
                    blocked.Release();
                    Thread.Sleep(Timeout.Infinite);
                },
                null);
        }

        for (var threads = ThreadPool.ThreadCount; threads > 0; threads--)
            blocked.Wait();
        Console.WriteLine("blocked");
        Thread.Sleep(Timeout.Infinite);
    }
}
