using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TwoSites;

/// <summary>Builds a node. Both sites run the same application, each in its own Akka cluster.</summary>
internal static class Node
{
    public static WebApplication Build(Layout layout, string name)
    {
        var site = Layout.SiteOf(name);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseUrls(layout.UrlOf(name));
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("bank", akka => akka
            .WithRemoting("127.0.0.1", layout.PortOf(name))
            .WithSocketTransport()
            .WithSmrProcessDefaults()
            .WithClustering(new ClusterOptions { SeedNodes = [.. Layout.NodesOf(site).Select(layout.AddressOf)] })
            .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend) // Nothing on these nodes needs downing.
            .WithSite(options =>
            {
                options.Name = site;
                options.InitialPrimary = Layout.East;
                options.Nodes[Layout.East] = layout.MembersOf(Layout.East);
                options.Nodes[Layout.West] = layout.MembersOf(Layout.West);
                options.DataFolder = layout.FolderOf(name);
            })
            .WithAggregates<Account>(Bank.Region, configure: options =>
            {
                options.Members = layout.MembersOf(site);
                options.DataFolder = layout.FolderOf(name);
                options.Shards = 2;
            }));

        var app = builder.Build();
        app.MapSmr("/smr").RequireBearerToken(Layout.Token);
        app.MapSmrPrimaryProbe("/healthz/primary");
        app.MapHealthChecks("/healthz");
        Bank.Map(app);
        return app;
    }
}
