using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Coordination.Etcd.Tests.Manual;

public static class EtcdHost
{
    public static Task Run(ActorSystem system)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Services.AddSingleton(system).AddEtcd();
        builder.WebHost.ConfigureKestrel(server => server.ListenLocalhost(2379, listen => listen.Protocols = HttpProtocols.Http2));

        var app = builder.Build();
        app.MapEtcd().AllowAnonymous();        // in production: RequireAuthorization("etcd-clients")
        return app.RunAsync();
    }
}
