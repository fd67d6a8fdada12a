using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Topics;
using Akka.Smr.Topics.Hosting;
using Akka.Smr.Topics.Kafka;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Payments;

/// <summary>A member that stores the topics, serves Kafka's clients, and writes a receipt for each payment.</summary>
internal static class Node
{
    public static async Task Run(int index, int[] peerPorts, int kafkaPort, string folder)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("payments", akka => akka
            .AddHocon("akka { loglevel = ERROR, smr.topics.session-timeout = 3 s }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", peerPorts[index])
            .WithSocketTransport()
            .WithReplicatedTopics(options =>
            {
                options.Members = [.. peerPorts.Select((port, i) => $"n{i + 1}=akka.tcp://payments@127.0.0.1:{port}")];
                options.DataFolder = folder;
            })
            .WithKafkaListener(kafkaPort));
        using var host = builder.Build();
        await host.StartAsync();

        // The node ends with its input, so it does not outlive the example.
        var topics = ReplicatedTopics.Get(host.Services.GetRequiredService<ActorSystem>()).Client();
        await await Task.WhenAny(WriteReceipts(topics), Task.Run(Console.In.ReadToEnd));
        await host.StopAsync();
    }

    private static async Task WriteReceipts(TopicsClient topics)
    {
        await Create(topics, "payments");
        await Create(topics, "receipts");

        // The nodes share the partitions. One command stores the receipts and the position, so each payment gets exactly one.
        await topics.Process("payments", "cashiers", payment => [new TopicRecord("receipts", payment.Key, payment.Value)]);
    }

    private static async Task Create(TopicsClient topics, string name)
    {
        while (true)
        {
            try
            {
                await topics.Create(name, partitions: 6);
                return;
            }
            catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
            {
                // The other members are still starting.
                await Task.Delay(200);
            }
        }
    }
}
