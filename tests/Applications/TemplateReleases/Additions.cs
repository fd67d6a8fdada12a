using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using SmrApp;

/// <summary>
/// Adds the parts that the variable <c>Additions</c> names: the actors "savings" and "loans", and the region "wallets". Each gets the route
/// <c>/NAME/deposit/1</c>. This class is in the global namespace, so the unedited <c>Program.cs</c> prefers its <c>AddAkka</c>.
/// </summary>
internal static class Additions
{
    private const string Region = "wallets";

    private static readonly string[] Names = Variable("Additions").Split('+');

    public static void AddAkka(this IServiceCollection services, string system, Action<AkkaConfigurationBuilder> template)
    {
        var (members, folder) = (Variable("Members").Split(','), Variable("Node__DataFolder"));
        services.AddTransient<IStartupFilter, Routes>();
        AkkaHostingExtensions.AddAkka(services, system, akka =>
        {
            template(akka);
            if (Names.Contains("savings"))
                akka.WithReplicatedActor<Savings>("savings", options => (options.Members, options.DataFolder) = (members, folder));
            if (Names.Contains("loans"))
                akka.WithReplicatedActor<Loans>("loans", options => (options.Members, options.DataFolder) = (members, folder));
            if (Names.Contains(Region))
                akka.WithAggregates<Wallet>(Region, configure: options => (options.Members, options.DataFolder) = (members, folder));
        });
    }

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name) ?? "";

    private static async Task DepositInto(string name, HttpContext http)
    {
        var smr = Smr.Get(http.RequestServices.GetRequiredService<ActorSystem>());
        var command = new SmrKeyedCommand(new Deposit(1), http.Request.Headers["Idempotency-Key"].ToString());
        var reply = name == Region
            ? smr.StartAggregatesProxy(name).Ask<Balance>(new ShardingEnvelope("a", command), http.RequestAborted)
            : smr.StartProxy(name).Ask<Balance>(command, http.RequestAborted);
        await http.Response.WriteAsJsonAsync(await reply);
    }

    private sealed class Routes : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            foreach (var name in Names)
                app.Map($"/{name}/deposit/1", route => route.Run(http => DepositInto(name, http)));
            next(app);
        };
    }
}
