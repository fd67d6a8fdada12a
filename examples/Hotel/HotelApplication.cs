using Akka.Actor;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Hotel;

/// <summary>Connects the parts of the application. A test passes a builder with its own settings and its own mailer.</summary>
public static class HotelApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        var storage = Storage.From(builder.Configuration);
        builder.Services.AddSingleton(_ => storage.OpenReadModel());
        builder.Services.TryAddSingleton<IMailer, LoggingMailer>();
        builder.Services.AddSingleton(services => Smr.Get(services.GetRequiredService<ActorSystem>()));
        builder.Services.AddAkka("hotel", akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .AddHocon(storage.Journal, HoconAddMode.Prepend)
            .WithSmrProcessDefaults()
            .WithAggregates<Guest>(Guest.Region, configure: options => options.DataFolder = storage.Folder)
            .WithAggregates<Stay>(Stay.Region, configure: options => options.DataFolder = storage.Folder)
            .WithAggregates<GroupCheckout>(GroupCheckout.Region, configure: options => options.DataFolder = storage.Folder)
            .WithProjection<FrontDesk>([Guest.Region, Stay.Region])
            .WithSubscriber<Receipts>(Stay.Region));

        builder.Services.AddHealthChecks();
        builder.Services.AddValidation();
        builder.Services.AddProblemDetails().AddExceptionHandler<Responses>();
        builder.Services.AddRequestTimeouts();
        builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.RespectRequiredConstructorParameters = true);

        var app = builder.Build();
        app.UseExceptionHandler().UseStatusCodePages().UseRequestTimeouts().UseDefaultFiles().UseStaticFiles();
        app.MapHotelApi();
        app.MapHealthChecks("/healthz/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        app.MapSmr("/smr").AllowAnonymousReadOnly();
        return app;
    }
}
